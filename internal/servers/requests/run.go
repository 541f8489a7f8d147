package requests

import (
	"encoding/json"
	"maps"
	"os"
	"slices"
	"time"
)

// The program talks to the simulator as package simclient does, which is a module of its own.
const (
	devicePath = "/dev/raftsim"
	version    = 1
)

type message struct {
	Version int
	report
	Operations []string `json:",omitempty"`
	Name       string   `json:",omitempty"` // of a server
	OnlySleeps bool     `json:",omitempty"` // during a Wait, so the simulator may do that in its place
}

type reply struct {
	Op            *operation
	Timeout, Wait time.Duration
}

// Run carries out the operations that the simulator chooses. In the simulator it does not return. caller is nil without gRPC.
func Run(caller Caller) error {
	c := client{caller: caller, isSimulated: true, countCuts: cutsInSimulator}
	text, err := os.ReadFile(TablePath)
	if err != nil {
		return err
	}
	if err := c.parse(text); err != nil {
		return err
	}
	if c.Step != nil {
		os.Exit(c.doStep())
	}
	device, err := os.OpenFile(devicePath, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	c.reportsWhole = true
	out, in := json.NewEncoder(device), json.NewDecoder(device)
	m := message{Version: version, report: report{Is: "run"}, Operations: slices.Sorted(maps.Keys(c.Operations)), OnlySleeps: true}
	if c.Operator != nil {
		m.Operations = append(c.Operator.Operations(), SettleMembers)
		c.order = func(action string, server Server) { // an error of the device ends the loop below
			_ = out.Encode(message{Version: version, report: report{Is: action}, Name: server.Name})
			_ = in.Decode(new(reply))
		}
	}
	for {
		var r reply
		if err := out.Encode(m); err != nil {
			return err
		}
		if err := in.Decode(&r); err != nil {
			return err
		}
		m = message{Version: version, report: report{Is: "next"}}
		switch {
		case r.Op == nil:
			time.Sleep(r.Wait)
		case c.Extended:
			m.report = c.carryOutExtended(*r.Op, time.Now().Add(r.Timeout), out, in)
		default:
			m.report = c.carryOut(*r.Op, time.Now().Add(r.Timeout))
		}
	}
}
