//go:build !light

package scripts

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A valueRoute is the way in which values reach the tool of a kind. It changes the kind's contract fixture.
type valueRoute struct {
	// spec holds the fields to replace. VALUES in it stands for the mapping.
	spec string
	// files replace those of the fixture. A tool that gets text writes its NAME=VALUE entries to $STATE/arrived, separated by NUL.
	files map[string]string
	// accepts selects the values that the field allows; nil allows all.
	accepts func(value any) bool
	// typed returns the values that arrived as JSON. It is nil for a tool that gets text.
	typed func(r *contractRun, live string) any
}

const dumpEnvironment = `env -0 > "$STATE/arrived"`

var valuesChart = map[string]string{
	"repo/src/Chart.yaml":         "{apiVersion: v2, name: subject, version: 1.0.0}",
	"repo/src/templates/map.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: $NAME, namespace: default}, data: {v: {{ toJson .Values.v | quote }} }}",
}

var valueRoutes = map[string]valueRoute{
	"Command": {spec: `{inputs: VALUES, commands: {apply: '` + dumpEnvironment + `'}}`},
	"Terraform": {spec: `{terraform: {backend: {path: $STATE/subject.tfstate}, variables: {v: VALUES}, observeOutputs: []}}`,
		files: map[string]string{"repo/src/main.tf": "terraform {\n  backend \"local\" {}\n}\nvariable \"v\" {}\noutput \"v\" { value = var.v }\n"},
		typed: func(r *contractRun, _ string) any {
			return r.jsonAt(r.stateFile("subject.tfstate"), "outputs", "v", "value")
		}},
	"OciImages": {spec: `{build: {dockerfile: src/Dockerfile, platform: linux/amd64, args: VALUES}}`,
		files:   map[string]string{"bin/docker": "#!/bin/sh\nprintf '%s\\0' \"$@\" >> $STATE/arrived\nFAKE_DOCKER=$STATE exec fake-docker \"$@\"\n"},
		accepts: func(value any) bool { _, fraction := value.(float64); return !fraction }},
	"ViteOciBundle": {spec: `{env: VALUES}`,
		files:   map[string]string{"bin/npm": "#!/bin/sh\n" + dumpEnvironment + "\nmkdir -p dist && cp index.html dist\n"},
		accepts: func(value any) bool { _, text := value.(string); return text }},
	"FrontendS3Cloudfront": {spec: `{inputs: {bundle: $BUNDLE, bucket: site, distributionId: E1, url: $SITE, runtimeConfig: {v: VALUES}}}`,
		typed: func(r *contractRun, _ string) any { return r.jsonAt(r.get(r.vars["SITE"]+"/runtime-config.json"), "v") }},
	"HelmRelease": {spec: `{values: {v: VALUES}}`, files: valuesChart, typed: (*contractRun).chartValues},
	"KubernetesManifests": {spec: `{materialize: {type: helm, releaseName: subject, namespace: default, values: {v: VALUES}}}`,
		files: valuesChart, typed: (*contractRun).chartValues},
}

// awkwardValues returns strings that some YAML dialect or shell would read as something else, and numbers.
func awkwardValues() []any {
	values := []any{"012345678901", "3451e27", "0o17", "0x1F", "1_000", "1.10", "1:30", ".5", "+1", ".inf", "2001-01-01", "y", "No", "null", "~",
		"<<", "", " a ", "a: b", "#c", "*d", "${e}", "$(f)", `"g'`, `h\n`, "i\nj\n", "\t", "é🚀", "\u2028",
		int64(0), int64(-17), int64(123456789012), int64(1)<<53 - 1, 0.5, -1.25, 1234567.5, true, false}
	random := rand.New(rand.NewPCG(4, 5))
	for range 60 {
		const alphabet = "00123456789eE._:+-xob"
		text := make([]byte, 1+random.IntN(8))
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
		}
		values = append(values, string(text))
	}
	return values
}

// TestValuesArriveUnchanged deploys awkward values with every kind, and compares what its tool received.
func TestValuesArriveUnchanged(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for _, kind := range resource.UnitKinds() {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			route, ok := valueRoutes[kind]
			if !ok {
				t.Fatal("the kind has no entry in valueRoutes")
			}
			sent := map[string]any{}
			for i, value := range awkwardValues() {
				if route.accepts == nil || route.accepts(value) {
					sent[fmt.Sprintf("AWKWARD_%d", i)] = value
				}
			}
			r := &contractRun{T: t, vars: map[string]string{"HIDDEN": contractSecret, "STATE": t.TempDir()}}
			live := contractFixtures[kind].start(r)
			params := scriptParams(t)
			params.Dir, params.Files = "", []string{"contract/values.txtar"}
			params.Cmds["arrived"] = func(ts *testscript.TestScript, _ bool, _ []string) {
				if diff := route.compare(r, sent, live()); diff != "" {
					ts.Fatalf("(-sent +arrived):\n%s", diff)
				}
			}
			setup := params.Setup
			params.Setup = func(env *testscript.Env) error {
				return errors.Join(setup(env), r.install(env, kind), route.install(r, env, sent))
			}
			testscript.Run(t, params)
		})
	}
}

func (route valueRoute) install(r *contractRun, env *testscript.Env, sent map[string]any) error {
	var pairs []string
	for name, value := range r.vars {
		pairs = append(pairs, "$"+name, value)
	}
	for name, text := range route.files {
		write := gittest.Write
		if strings.HasPrefix(text, "#!") {
			write = gittest.Program
		}
		write(r, filepath.Join(env.WorkDir, name), strings.NewReplacer(pairs...).Replace(text))
	}
	file := filepath.Join(env.WorkDir, "repo/deployment/environments/dev/units/subject.yaml")
	data, err := os.ReadFile(file)
	r.check(err)
	unit, err := document.Decode(file, data)
	r.check(err)
	fields, err := document.Decode("spec.yaml", []byte(strings.NewReplacer(append(pairs, "VALUES", r.json(sent))...).Replace(route.spec)))
	r.check(err)
	for _, f := range fields.Fields() {
		unit = unit.With("spec", unit.Get("spec").With(f.Key, f.Value))
	}
	return os.WriteFile(file, document.EncodeYAML(unit), 0o644)
}

func (route valueRoute) compare(r *contractRun, sent map[string]any, live string) string {
	if route.typed != nil {
		return cmp.Diff(r.jsonAt(r.json(sent)), route.typed(r, live))
	}
	want, got := map[string]string{}, map[string]string{}
	for name, value := range sent {
		text, isString := value.(string)
		if want[name] = text; !isString {
			want[name] = r.json(value)
		}
	}
	for entry := range strings.SplitSeq(r.stateFile("arrived"), "\x00") {
		if name, value, _ := strings.Cut(entry, "="); strings.HasPrefix(name, "AWKWARD_") {
			got[name] = value
		}
	}
	return cmp.Diff(want, got)
}

func (r *contractRun) chartValues(configMap string) any {
	return r.jsonAt(fmt.Sprint(r.jsonAt(configMap, "data", "v")))
}

func (r *contractRun) json(value any) string {
	data, err := json.Marshal(value)
	r.check(err)
	return string(data)
}

// jsonAt returns a part of a JSON text, or nil.
func (r *contractRun) jsonAt(text string, keys ...string) (value any) {
	r.check(json.Unmarshal([]byte(text), &value))
	for _, key := range keys {
		object, _ := value.(map[string]any)
		value = object[key]
	}
	return value
}

func (r *contractRun) stateFile(name string) string {
	data, err := os.ReadFile(filepath.Join(r.vars["STATE"], name))
	r.check(err)
	return string(data)
}

func (r *contractRun) get(address string) string {
	response, err := http.Get(address)
	r.check(err)
	body, err := io.ReadAll(response.Body)
	r.check(errors.Join(err, response.Body.Close()))
	return string(body)
}
