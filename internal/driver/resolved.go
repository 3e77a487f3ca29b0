package driver

// Resolved holds the versions that a tool has chosen for the dependencies of a Unit. The Unit's files may allow several, so two runs
// of the same files can differ. Its tags are those of status.controller.resolved in a Receipt, so it holds no URL, which may have a token.
type Resolved struct {
	// Tool is the name and the version of the program, as in "tofu 1.13.10".
	Tool string `json:"tool,omitzero"`
	// Providers holds the version of each provider, by address.
	Providers map[string]string `json:"providers,omitzero"`
	// Modules holds the version of each registry module and the digest of each other remote one, by the path of its call.
	Modules map[string]string `json:"modules,omitzero"`
	// Commits holds the commit of each module from Git, where it is known. It is only shown, as the ref to pin.
	Commits map[string]string `json:"commits,omitzero"`
	// ComputedSources is set if the source or the version of a module is an expression, so that the same files may pin other versions.
	ComputedSources bool `json:"computedSources,omitzero"`
}

// RootModule is the key in Resolved.Modules of a root module that is itself downloaded. No call can have this path.
const RootModule = "(root)"

// HasDependencies reports whether the versions of any providers or modules are recorded.
func (r Resolved) HasDependencies() bool { return len(r.Providers)+len(r.Modules) > 0 }
