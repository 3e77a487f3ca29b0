package config

// BackendIn returns the backend or cloud block in the contents of one file, or nil if it has none or is malformed.
func BackendIn(name string, data []byte) *Backend {
	var m Module
	if file, diagnostics := parse(name, data); !diagnostics.HasErrors() {
		m.readBlocks(file.Body)
	}
	return m.Backend
}
