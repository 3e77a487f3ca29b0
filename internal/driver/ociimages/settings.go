package ociimages

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// settingsSuffix is appended to the Dockerfile's name for the file of build settings. The Python implementation ignores that file.
const settingsSuffix = ".build.yaml"

// settings are the options of a build. They come from the settings file beside the Dockerfile, and from spec.build.
type settings struct {
	// Args are build arguments, NAME=VALUE, in the order of the file.
	Args []string
	// Target is the stage to build, "" for the last.
	Target string
	// Secrets pairs the IDs of build secrets with their environment variables.
	Secrets []secret
	// SSH, CacheFrom and CacheTo are the values for docker's --ssh, --cache-from and --cache-to.
	SSH, CacheFrom, CacheTo []string
	// Tags are further tags of a published image.
	Tags []string
}

// A secret is a build secret, which Docker reads from an environment variable. For a secret from spec.build, value is set and
// the driver defines the variable. For a secret from the settings file, value is nil and the job must define the variable.
type secret struct {
	id, variable string
	value        *driver.Secret
}

// with returns the settings merged with those of spec.build, which take precedence over those of the file.
func (s settings) with(unit *spec, values driver.Secrets) settings {
	for _, arg := range unit.arguments() {
		name, _, _ := strings.Cut(arg, "=")
		s.Args = slices.DeleteFunc(s.Args, func(other string) bool { return strings.HasPrefix(other, name+"=") })
		s.Args = append(s.Args, arg)
	}
	s.Target = cmp.Or(unit.Build.Target, s.Target)
	for i, f := range unit.Build.Secrets {
		s.Secrets = slices.DeleteFunc(s.Secrets, func(other secret) bool { return other.id == f.Name })
		s.Secrets = append(s.Secrets, secret{f.Name, fmt.Sprintf("GITOPSCTR_BUILD_SECRET_%d", i), new(values[f.Value])})
	}
	return s
}

// variables returns the environment variables that hold the Unit's secrets. Only the build command gets them.
func (s settings) variables() (env []string) {
	for _, secret := range s.Secrets {
		if secret.value != nil {
			env = append(env, secret.variable+"="+secret.value.Text())
		}
	}
	return env
}

var (
	argumentName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)
	secretName   = regexp.MustCompile(`^[A-Za-z0-9_.-]+$`)
	tagName      = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$`)
)

// readSettings reads the optional settings file of a Dockerfile.
func readSettings(tree fs.FS, dockerfile string) (settings, error) {
	file := dockerfile + settingsSuffix
	data, err := fs.ReadFile(tree, file)
	if errors.Is(err, fs.ErrNotExist) {
		return settings{}, nil
	}
	if err != nil {
		return settings{}, &driver.Error{Op: "read " + file, Detail: err.Error(), Err: err}
	}
	root, err := document.Decode(file, data)
	if err != nil {
		return settings{}, &driver.Error{Op: "read " + file, Detail: err.Error(), Err: err}
	}
	var s settings
	for _, f := range root.Fields() {
		if err := s.set(f); err != nil {
			return settings{}, &driver.Error{
				Op:     fmt.Sprintf("read %s:%d:%d: /%s", file, f.Line, f.Column, document.PointerToken(f.Key)),
				Detail: err.Error(), Pointer: "/build/dockerfile",
				Fix: "write args, target, secrets, ssh, cacheFrom, cacheTo or tags as the page about OciImages Units shows", Err: err,
			}
		}
	}
	return s, nil
}

// set applies one field of the settings file.
func (s *settings) set(f document.Field) error {
	switch f.Key {
	case "args":
		return eachSettingPair(f.Value, argumentName, func(name, value string) { s.Args = append(s.Args, name+"="+value) })
	case "secrets":
		return eachSettingPair(f.Value, secretName, func(id, variable string) { s.Secrets = append(s.Secrets, secret{id: id, variable: variable}) })
	case "target":
		s.Target = f.Value.Str()
		if s.Target == "" || strings.HasPrefix(s.Target, "-") {
			return errors.New("names no stage")
		}
		return nil
	case "ssh":
		return appendStrings(f.Value, &s.SSH)
	case "cacheFrom":
		return appendStrings(f.Value, &s.CacheFrom)
	case "cacheTo":
		return appendStrings(f.Value, &s.CacheTo)
	case "tags":
		if err := appendStrings(f.Value, &s.Tags); err != nil {
			return err
		}
		for _, tag := range s.Tags {
			if err := checkTag(tag); err != nil {
				return err
			}
		}
		return nil
	}
	return errors.New("is not a setting of a build")
}

// eachSettingPair calls add for each entry of a mapping. Keys must match name, and values must be strings, integers or
// booleans.
func eachSettingPair(n *document.Node, name *regexp.Regexp, add func(name, value string)) error {
	if n == nil || n.Kind != document.Map {
		return errors.New("is not a mapping")
	}
	for _, f := range n.Fields() {
		var value string
		switch f.Value.Kind {
		case document.String, document.Int:
			value = f.Value.Text
		case document.Bool:
			value = fmt.Sprint(f.Value.Bool)
		default:
			return fmt.Errorf("%s has no text as its value; put it in quotes", f.Key)
		}
		if !name.MatchString(f.Key) {
			return fmt.Errorf("%q is not a valid name", f.Key)
		}
		add(f.Key, value)
	}
	return nil
}

// appendStrings appends the items of a list, which must be strings that are not empty.
func appendStrings(n *document.Node, to *[]string) error {
	if n == nil || n.Kind != document.List {
		return errors.New("is not a list")
	}
	for _, item := range n.Items() {
		if item.Kind != document.String || item.Text == "" {
			return errors.New("holds something else than texts")
		}
		*to = append(*to, item.Text)
	}
	return nil
}

// options returns the settings as arguments for docker. --cache-to needs buildx.
func (s settings) options(buildx bool) []string {
	var args []string
	add := func(option string, values ...string) {
		for _, v := range values {
			args = append(args, option, v)
		}
	}
	add("--build-arg", s.Args...)
	if s.Target != "" {
		add("--target", s.Target)
	}
	for _, secret := range s.Secrets {
		add("--secret", "id="+secret.id+",env="+secret.variable)
	}
	add("--ssh", s.SSH...)
	add("--cache-from", s.CacheFrom...)
	if buildx {
		for _, cache := range s.CacheTo {
			add("--cache-to", withOptionalExport(cache))
		}
	}
	return args
}

// text returns the line that describes the settings in a plan, or "" if there is nothing to describe.
func (s settings) text() string {
	var parts []string
	add := func(what string, values []string) {
		if len(values) > 0 {
			parts = append(parts, what+" "+strings.Join(values, ", "))
		}
	}
	add("arguments", s.Args)
	if s.Target != "" {
		add("target", []string{s.Target})
	}
	var ids []string
	for _, secret := range s.Secrets {
		ids = append(ids, secret.id)
	}
	add("secrets", ids)
	add("tags", s.Tags)
	if len(parts) == 0 {
		return ""
	}
	return "  with " + strings.Join(parts, "; ") + "\n"
}

// redactSecrets has the values of the settings file's secrets redacted from logs and errors. It fails if the job lacks the
// variable of one.
func (b *builder) redactSecrets() error {
	for _, secret := range b.settings.Secrets {
		if secret.value != nil {
			continue // the controller has resolved and redacted it
		}
		value, ok := driver.Lookup(b.env(), secret.variable)
		if !ok {
			return &driver.Error{Op: "give the build the secret " + secret.id,
				Detail: "the environment has no variable " + secret.variable, Pointer: "/build/dockerfile",
				Fix: "set it in the job, or move it to build.secrets and run " + driver.UpdateCommand +
					"; variables that gitopsctr withholds from tools are let through with driver-env"}
		}
		b.access.Secrets().Add(value)
		b.driver.options.Mask.Add(value)
	}
	return nil
}

// lacksCacheToken reports whether a type=gha cache has no token, in which case buildx silently ignores it.
func (s settings) lacksCacheToken(env []string) bool {
	token, _ := driver.Lookup(env, "ACTIONS_RUNTIME_TOKEN")
	return token == "" && s.usesRunnerCache()
}

func (s settings) usesRunnerCache() bool {
	return slices.ContainsFunc(slices.Concat(s.CacheFrom, s.CacheTo), isRunnerCache)
}

func isRunnerCache(cache string) bool { return cacheOptions(cache)["type"] == "gha" }

// withOptionalExport lets a build succeed without writing a type=gha cache, unless the entry sets ignore-error itself. After workflow_run
// and after a merged pull request, the runner's token may only read that cache.
func withOptionalExport(cache string) string {
	if _, isSet := cacheOptions(cache)["ignore-error"]; isSet || !isRunnerCache(cache) {
		return cache
	}
	return cache + ",ignore-error=true"
}

// cacheOptions parses an entry of cacheFrom or cacheTo as buildx does: it is a line of CSV, and its keys ignore case. A malformed entry
// has no options, and buildx reports it.
func cacheOptions(cache string) map[string]string {
	fields, err := csv.NewReader(strings.NewReader(cache)).Read()
	if err != nil {
		return nil
	}
	options := map[string]string{}
	for _, field := range fields {
		key, value, _ := strings.Cut(field, "=")
		options[strings.ToLower(key)] = value
	}
	return options
}

// cacheRepositories returns the references of the caches that the build writes to a registry.
func (s settings) cacheRepositories() (repositories []string) {
	for _, cache := range s.CacheTo {
		for option := range strings.SplitSeq(cache, ",") {
			if ref, isRef := strings.CutPrefix(option, "ref="); isRef || !strings.Contains(cache, "=") { // docker also takes a bare reference
				repositories = append(repositories, ref)
			}
		}
	}
	return repositories
}
