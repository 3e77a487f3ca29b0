package driver

// A ProgramLister names the programs that a job must install for a Unit. It runs no tool and uses no network.
type ProgramLister interface {
	// Programs leaves out those that the driver downloads, and the Unit's prepare commands, which every kind treats alike.
	Programs(s Subject) Programs
}

// Programs are what a Unit expects from the machine that runs it.
type Programs struct {
	// Named are the programs that the driver starts.
	Named []Program
	// Scripts are the user's shell commands, which run in source.path and may start any program.
	Scripts []string
	// ReadsHome reports that a login in the user's home directory is needed, such as a kubeconfig.
	ReadsHome bool
}

// A Program is a command name, and a version if the Unit requires one.
type Program struct{ Name, Version string }
