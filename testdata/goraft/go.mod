module goraft

go 1.27

require raftsim/scenarios/hosted/simclient v0.0.0

replace raftsim/scenarios/hosted/simclient => ../../scenarios/hosted/simclient
