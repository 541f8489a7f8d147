module raftsim/scenarios/hosted/examples/redis

go 1.27.0

require (
	github.com/gomodule/redigo v1.9.3
	raftsim/scenarios/hosted/simclient v0.0.0
)

replace raftsim/scenarios/hosted/simclient => ../../simclient
