module raftsim/scenarios/hosted/examples/postgres

go 1.27.0

require (
	github.com/lib/pq v1.12.3
	raftsim/scenarios/hosted/simclient v0.0.0
)

replace raftsim/scenarios/hosted/simclient => ../../simclient
