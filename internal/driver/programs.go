package driver

// A ProgramLister names the programs that a job must install for a Unit. It runs no tool and uses no network.
type ProgramLister interface {
	// Programs returns the programs that the Unit needs. It omits those that the driver downloads, and the prepare commands,
	// which are the same for every kind.
	Programs(s Subject) Programs
}

// Programs lists the requirements of a Unit on the machine that runs it.
type Programs struct {
	// Named are the programs that the driver starts.
	Named []Program
	// DefaultTool reports that the Unit runs with Terraform or OpenTofu, whichever PATH has.
	DefaultTool bool
	// Scripts are the user's shell commands, which run in source.path and may start any program.
	Scripts []string
	// Indirect, if set, returns the places where the Unit's source may make the driver's tool start other programs. It reads the source.
	Indirect func() []ProgramUse
	// Decrypted, if set, returns the SOPS files that the driver's tool decrypts by itself, as paths in the repository. It reads the source.
	Decrypted func() []string
	// Kubeconfig reports that the Unit reads the job's kubeconfig. KubeContext is its context, or "" if a reference supplies it.
	Kubeconfig  bool
	KubeContext string
	// Build identifies the image or site that a plan builds on request, among the Units of one kind. It is "" if there is none.
	Build string
	// WritesCache reports that the build exports a layer cache. CacheRepositories are the destinations that lie in a registry.
	WritesCache       bool
	CacheRepositories []string
	// UsesRunnerCache reports that the build has a type=gha layer cache, and so needs the RunnerCacheVariables.
	UsesRunnerCache bool
}

// RunnerCacheVariables are the variables that configure buildx's type=gha cache. Tools do not get them by default, because the token
// can also write the job's artifacts and other caches.
const RunnerCacheVariables = "ACTIONS_RUNTIME_TOKEN, ACTIONS_RESULTS_URL, ACTIONS_CACHE_URL, ACTIONS_CACHE_SERVICE_V2"

// A Program is a command name, and a version if the Unit requires one.
type Program struct{ Name, Version string }

// A ProgramUse is a place in a Unit's source that may start a program. It may be disabled by count or a condition.
type ProgramUse struct {
	// File is a path in the repository. Line is 0 if the use concerns the whole file.
	File string
	Line int
	// Cause names the construct: "a local-exec provisioner".
	Cause string
	// Plugin is the command of a credential plugin, or "" if there is none or it is computed.
	Plugin string
}
