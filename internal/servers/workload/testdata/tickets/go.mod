module tickets

go 1.26

require (
	github.com/anishathalye/porcupine v1.3.1
	github.com/antithesishq/antithesis-sdk-go v0.9.0-default-no-op
	raftsim/scenarios/hosted/simclient v0.0.0
)

replace raftsim/scenarios/hosted/simclient => ../../../../../scenarios/hosted/simclient
