package tgconfig

import (
	"maps"
	"path"
	"regexp"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// backend returns the backend that a unit will use, or nil if it has none. merged is the unit's configuration with its includes, and
// module the directory of its root module, or "". The backend block comes from a generate block, or else from the .tf files in the
// unit's directory or the module. The settings of remote_state are added to it. The type is config.Unknown if the unit may have a
// backend that cannot be computed.
func (e *evaluation) backend(merged cty.Value, module string) *config.Backend {
	var b *config.Backend
	for _, dir := range []string{module, e.unit} {
		if found := e.modules.Module(e.tree, dir, true).Backend; dir != "" && found != nil {
			b = &config.Backend{Type: found.Type, Settings: maps.Clone(found.Settings), Unknown: found.Unknown}
		}
	}
	generated := generatedBackend(field(merged, "generate"))
	if generated != nil && (b == nil || generated.Type != config.Unknown) {
		b = generated
	}
	state := field(merged, "remote_state")
	if state.IsNull() {
		if b != nil && len(config.Fields(field(merged, "terraform", "extra_arguments"))) > 0 {
			return unknownBackend() // extra_arguments may pass -backend-config or select a workspace
		}
		return b
	}
	settings := config.Fields(field(state, "config"))
	if settings == nil && !field(state, "config").IsNull() {
		return unknownBackend()
	}
	if name := text(field(state, "backend")); b == nil || b.Type != name {
		b = &config.Backend{Type: name, Settings: map[string]string{}}
	}
	for name, value := range settings {
		b.Settings[name] = text(value)
	}
	return b
}

func unknownBackend() *config.Backend {
	return &config.Backend{Type: config.Unknown, Settings: map[string]string{}}
}

// Each pattern starts with a literal, which makes the search fast.
var (
	backendBlock = regexp.MustCompile(`backend(\s+"|\s+\w+\s*\{|"\s*:)`)
	cloudBlock   = regexp.MustCompile(`cloud(\s*\{|"\s*:)`)
	// likelyBackend is stricter: it does not match longer names that end in "backend" or "cloud".
	likelyBackend = regexp.MustCompile(`\bbackend\s+"|\bcloud\s*\{|"backend"\s*:`)
)

// mayHaveBackend reports whether a text may contain a backend or cloud block. It saves parsing large generated files that have none.
func mayHaveBackend(contents string) bool {
	return backendBlock.MatchString(contents) || cloudBlock.MatchString(contents)
}

// generatedBackend returns the backend in the files of the generate blocks, or nil. It returns an unknown backend if a file that
// cannot be computed or parsed may contain one.
func generatedBackend(generate cty.Value) (b *config.Backend) {
	if !generate.IsKnown() {
		return unknownBackend()
	}
	blocks := config.Fields(generate)
	for _, name := range keys(blocks) {
		contents := field(blocks[name], "contents")
		if text(field(blocks[name], "disable")) == "true" {
			continue
		}
		if contents.IsKnown() && !mayHaveBackend(text(contents)) {
			continue
		}
		if found := config.BackendIn(text(field(blocks[name], "path")), []byte(text(contents))); found != nil {
			return found
		}
		if !contents.IsKnown() || likelyBackend.MatchString(text(contents)) {
			b = unknownBackend()
		}
	}
	return b
}

// isLocal reports whether a backend keeps the state in the working directory or elsewhere in the repository. Terraform does so if
// there is no backend.
func isLocal(b *config.Backend) bool {
	if b == nil {
		return true
	}
	if b.Type != "local" {
		return false
	}
	file := b.Settings["path"]
	if file == "" {
		file = b.Settings["workspace_dir"]
	}
	hasWindowsDrive := strings.Index(file, ":") == 1
	if strings.HasPrefix(file, config.Unknown) || b.Unknown["path"] || hasWindowsDrive {
		return false
	}
	return !path.IsAbs(file) || strings.HasPrefix(path.Clean(file), top)
}
