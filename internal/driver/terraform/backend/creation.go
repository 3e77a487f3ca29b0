package backend

import "path"

// CreatesWorkspaces reports whether a backend type is known to write the state of a missing workspace on first access, even for a command
// that only reads. Except for s3, it also does so for the default workspace.
func CreatesWorkspaces(backend string) bool {
	return backend == "s3" || backend == "gcs" || backend == "azurerm"
}

// S3Key returns the key of the object that holds a state of the backend s3.
func (st State) S3Key() string {
	if st.Workspace == "" {
		return st.Settings["key"]
	}
	return path.Join(st.workspacePrefix(), st.Workspace, st.Settings["key"])
}

// workspacePrefix returns the setting workspace_key_prefix. An empty one is not the default: it puts workspaces at the top of the bucket.
func (st State) workspacePrefix() string {
	if prefix, set := st.Settings["workspace_key_prefix"]; set {
		return prefix
	}
	return "env:"
}
