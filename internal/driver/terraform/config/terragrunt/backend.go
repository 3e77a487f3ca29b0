package terragrunt

import (
	"maps"
	"path"
	"regexp"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// backend combines the backend block of the module, the unit's directory or a generated file with the settings of remote_state.
// Its type is config.Unknown if there may be one that cannot be computed.
func (e *evaluation) backend(merged cty.Value, module string) *config.Backend {
	var b *config.Backend
	for _, dir := range []string{module, e.unit} {
		if found := e.modules.Module(e.tree, dir, true).Backend; dir != "" && found != nil {
			b = &config.Backend{Type: found.Type, Settings: maps.Clone(found.Settings), Unknown: found.Unknown}
		}
	}
	if generated := generatedBackend(field(merged, "generate")); generated != nil && (b == nil || generated.Type != config.Unknown) {
		b = generated
	}
	state := field(merged, "remote_state")
	if state.IsNull() {
		if b != nil && len(fields(field(merged, "terraform", "extra_arguments"))) > 0 { // they may pass -backend-config or a workspace
			return unknownBackend()
		}
		return b
	}
	settings := fields(field(state, "config"))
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
	// likelyBackend excludes longer names that end in these words.
	likelyBackend = regexp.MustCompile(`\bbackend\s+"|\bcloud\s*\{|"backend"\s*:`)
)

// mayHaveBackend spares parsing large generated files, such as all variables of a module.
func mayHaveBackend(contents string) bool {
	return backendBlock.MatchString(contents) || cloudBlock.MatchString(contents)
}

func generatedBackend(generate cty.Value) (b *config.Backend) {
	if !generate.IsKnown() {
		return unknownBackend()
	}
	blocks := fields(generate)
	for _, name := range keys(blocks) {
		contents := field(blocks[name], "contents")
		if text(field(blocks[name], "disable")) == "true" || contents.IsKnown() && !mayHaveBackend(text(contents)) {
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

func isLocal(b *config.Backend) bool {
	if b == nil || b.Type != "local" {
		return b == nil
	}
	file := b.Settings["path"]
	if file == "" {
		file = b.Settings["workspace_dir"]
	}
	if strings.HasPrefix(file, config.Unknown) || b.Unknown["path"] || strings.Index(file, ":") == 1 { // or a Windows drive
		return false
	}
	return !path.IsAbs(file) || strings.HasPrefix(path.Clean(file), top)
}
