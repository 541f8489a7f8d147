module stream

go 1.26

require raftsim/scenarios/hosted/simclient v0.0.0

replace raftsim/scenarios/hosted/simclient => ../../../../../scenarios/hosted/simclient
