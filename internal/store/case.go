package store

// Case describes a seed file that shows a finding.
type Case struct {
	Identity    string    `json:"identity"`
	Night       string    `json:"night"`
	Build       Build     `json:"build"`
	Scenario    string    `json:"scenario"`
	Set         []string  `json:"set,omitempty"` // Plan.Set
	Seed        uint64    `json:"seed"`
	Known       string    `json:"known,omitempty"` // Place of the entry that accepted it; "": it counts
	Size        uint64    `json:"size"`            // a smaller case has a smaller size, for example its steps
	Shrunk      bool      `json:"shrunk"`          // the search for a smaller case has finished
	Detail      string    `json:"detail"`          // the violation's sentence
	Explanation string    `json:"explanation,omitempty"`
	Commands    []Command `json:"commands,omitempty"`

	// AddCase sets the rest. The paths are relative to the store, with slashes.
	ID   string `json:"id"`             // hash of the seed file
	File string `json:"file"`           // the seed file
	Page string `json:"page,omitempty"` // the viewer's page; "": there is none
}

// Command is a command to paste.
type Command struct {
	What string `json:"what"` // "replay"
	// Line has FileMark in place of the seed file, because a store can move.
	Line string `json:"line"`
}

// FileMark stands for the path of the seed file in a [Command].
const FileMark = "{file}"
