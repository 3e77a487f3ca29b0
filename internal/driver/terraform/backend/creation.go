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
	prefix, set := st.Settings["workspace_key_prefix"]
	if !set {
		prefix = "env:"
	}
	return path.Join(prefix, st.Workspace, st.Settings["key"])
}
