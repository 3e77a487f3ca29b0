package records

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// Versions are those that a tool has installed for the dependencies of a Unit (docs/spec/records.md). The Unit's files may allow several,
// so two runs of the same files can differ. They hold no URL, which may have a token.
type Versions struct {
	// Providers holds the version of each provider, by address.
	Providers map[string]string `json:"providers,omitzero"`
	// Modules holds each remote module, by the path of its call, such as "network.subnets".
	Modules map[string]ModuleVersion `json:"modules,omitzero"`
}

// Empty reports whether there is neither a provider nor a module.
func (v Versions) Empty() bool { return len(v.Providers)+len(v.Modules) == 0 }

// A ModuleVersion identifies the content that one call of a remote module has got.
type ModuleVersion struct {
	// Call is a digest of the call's source and version constraint. It is "" for a version from a Receipt, which does not record it.
	Call string `json:"call"`
	// Version is that of a registry module, or the digest of the files of any other module.
	Version string `json:"version"`
	// Commit is set for a module from Git.
	Commit string `json:"commit,omitzero"`
}

var versionsShape = shape.Open(shape.Object("",
	shape.Omitted("providers", shape.Table("", nil, shape.AnyText), ""),
	shape.Omitted("modules", shape.Table("", nil, shape.Open(shape.Object("",
		shape.Required("call", shape.AnyText, ""),
		shape.Required("version", shape.AnyText, ""),
		shape.Omitted("commit", shape.AnyText, "")))), "")))
