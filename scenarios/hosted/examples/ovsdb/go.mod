module raftsim/scenarios/hosted/examples/ovsdb

go 1.27.0

require raftsim/scenarios/hosted/simclient v0.0.0

replace raftsim/scenarios/hosted/simclient => ../../simclient
