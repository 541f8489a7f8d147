module classic

go 1.24

require raftsim/scenarios/hosted/simclient v0.0.0 // only with the build tag states

replace raftsim/scenarios/hosted/simclient => ../../../../../scenarios/hosted/simclient
