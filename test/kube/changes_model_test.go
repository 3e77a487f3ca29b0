package kube

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file is the model of TestChangesInCombination. A storefront is an application whose manifests have knobs, and an edition is one
// position of every knob. A pull request turns a few of them, so each edit is also tested in reverse.

// A knob is one way in which the editions differ.
type knob struct {
	// part is the object that it changes. Its manifest has the name in angle brackets.
	part, name string
	// valid are the positions that can be installed, and mistakes those that are refused before any change.
	valid, mistakes []string
	// crash is the position, if any, that the server accepts and whose pods fail.
	crash string
	// immutable is set if the server may refuse to turn it in a live object.
	immutable bool
}

// parts are the manifests of the storefront, without their metadata. TAG is a value of a chart, and is written into other manifests.
var parts = map[string]string{
	"web": "apiVersion: apps/v1, kind: Deployment, spec: {<replicas> <strategy> selector: {matchLabels: {<selector>}}, " +
		"template: {metadata: {labels: {app: web, tier: front}}, spec: {<account> <volumes> containers: [{name: <container>, " +
		"image: 'example.test/web:TAG', envFrom: [{configMapRef: {name: settings}}], env: [<variables>], <ports> <resources> <probe>}, <sidecar>]}}}",
	"scaler": "apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, " +
		"spec: {maxReplicas: 9, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: <web.name>}}",
	"front": "apiVersion: v1, kind: Service, spec: {<exposure> selector: {app: web}, ports: [<routes>]}",
	"db": "apiVersion: apps/v1, kind: StatefulSet, spec: {replicas: 0, serviceName: db, selector: {matchLabels: {app: db}}, " +
		"template: {metadata: {labels: {app: db}}, spec: {<placement> containers: [{name: db, image: example.test/db}]}}, " +
		"volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: <disk>}}}}]}",
	"store": "apiVersion: apps/v1, kind: StatefulSet, spec: {replicas: <members>, <updates> serviceName: store, selector: {matchLabels: {app: store}}, " +
		"template: {metadata: {labels: {app: store}}, spec: {containers: [{name: store, image: 'example.test/store:<engine>'}]}}}",
	"settings": "apiVersion: v1, kind: ConfigMap, data: {<options>}",
	"login":    "apiVersion: v1, kind: Secret, <credentials>",
	"robot":    "apiVersion: v1, kind: ServiceAccount, <token>",
	"uploads":  "apiVersion: v1, kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: <size>}}}",
	"budget":   "apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {<tolerance> selector: {matchLabels: {app: web}}}",
	// The Jobs ask for no completions, so they succeed without a node.
	"seed": "apiVersion: batch/v1, kind: Job, spec: {completions: 0, " +
		"template: {spec: {restartPolicy: Never, containers: [{name: seed, image: 'example.test/seed:<fixtures>'}]}}}",
	"migrate": "apiVersion: batch/v1, kind: Job, spec: {completions: 0, " +
		"template: {spec: {<restart> containers: [{name: migrate, image: 'example.test/web:TAG', <command>}]}}}",
	// The smoke test has a pod. It is part of a chart only while it is to fail.
	"smoke": "apiVersion: batch/v1, kind: Job, spec: {backoffLimit: 0, " +
		"template: {spec: {restartPolicy: Never, containers: [{name: smoke, image: 'example.test/smoke:<verdict>'}]}}}",
}

// The roles of an object, as its annotations.
const (
	keptRole = "helm.sh/resource-policy: keep"
	hookRole = "helm.sh/hook: 'pre-install,pre-upgrade'"
)

// autoscaledReplicas are the positions of the knob "replicas" with which the storefront has an autoscaler.
var autoscaledReplicas = []string{"", "replicas: 1,"}

var contentKnobs = []knob{
	{part: "web", name: "tag", valid: []string{"release-one", "release-two", "release-three"}},
	{part: "web", name: "replicas", valid: append([]string{"replicas: 2,", "replicas: 3,"}, autoscaledReplicas...)},
	{part: "web", name: "strategy", valid: []string{"", "strategy: {type: Recreate},", "strategy: {rollingUpdate: {maxSurge: 1}},"}},
	{part: "web", name: "selector", valid: []string{"app: web", "app: web, tier: front"}, immutable: true},
	{part: "web", name: "account", valid: []string{"", "serviceAccountName: robot,"}},
	{part: "web", name: "volumes", valid: []string{"", "volumes: [{name: files, emptyDir: {}}],", "volumes: [{name: files, secret: {secretName: login}}],"}},
	{part: "web", name: "container", valid: []string{"web", "server"}},
	{part: "web", name: "variables", mistakes: []string{"{name: MODE, value: 1}"}, valid: []string{
		"{name: MODE, value: live}, {name: LEVEL, value: info}", "{name: LEVEL, value: info}, {name: MODE, value: live}", "{name: MODE, value: ''}",
		"{name: MODE, valueFrom: {secretKeyRef: {name: login, key: user}}}, {name: LEVEL, value: info}"}},
	{part: "web", name: "ports", mistakes: []string{"ports: [{containerPort: 99999}],"},
		valid: []string{"ports: [{name: http, containerPort: 8080}],", "ports: [{name: http, containerPort: 8000}, {name: admin, containerPort: 9090}],"}},
	{part: "web", name: "resources", mistakes: []string{"resources: {requests: {memory: 2Gi}, limits: {memory: 1Gi}},"},
		valid: []string{"resources: {},", "resources: {requests: {cpu: 0.5}, limits: {memory: 1024Mi}},", "resources: {requests: {cpu: 100m}},"}},
	{part: "web", name: "probe", mistakes: []string{"readynessProbe: {tcpSocket: {port: http}},"},
		valid: []string{"", "readinessProbe: {httpGet: {port: http}},", "readinessProbe: {tcpSocket: {port: http}},"}},
	{part: "front", name: "exposure", valid: []string{"", "type: NodePort,", "type: LoadBalancer,"}},
	{part: "front", name: "routes", mistakes: []string{"{port: 80}, {port: 90}"},
		valid: []string{"{name: http, port: 80, targetPort: http}", "{name: http, port: 8000}", "{name: http, port: 80}, {name: admin, port: 90}"}},
	{part: "db", name: "placement", valid: []string{"", "nodeSelector: {}, tolerations: [], hostNetwork: false,", "nodeSelector: {disk: ssd},"}},
	{part: "db", name: "disk", valid: []string{"1Gi", "5Gi"}, immutable: true},
	{part: "settings", name: "options", valid: []string{"colour: blue, release: TAG", "colour: red, banner: sale", "colour: red"}},
	{part: "login", name: "credentials", valid: []string{"stringData: {user: shopkeeper, token: first-token}", "stringData: {user: shopkeeper}",
		"data: {user: c2hvcGtlZXBlcg==, token: c2Vjb25kLXRva2Vu}"}},
	{part: "robot", name: "token", valid: []string{"", "automountServiceAccountToken: false"}},
	{part: "uploads", name: "size", valid: []string{"2Gi", "2048Mi", "1Gi"}, immutable: true},
	{part: "budget", name: "tolerance", valid: []string{"minAvailable: 1,", "maxUnavailable: 25%,"}, mistakes: []string{"minAvailable: 1, maxUnavailable: 1,"}},
	{part: "seed", name: "fixtures", valid: []string{"one", "two"}, immutable: true},
	{part: "migrate", name: "restart", valid: []string{"restartPolicy: Never,"}, mistakes: []string{""}},
	{part: "migrate", name: "command", valid: []string{"", "command: [migrate]"}, mistakes: []string{"volumeMounts: [{name: files, mountPath: /files}]"}},
}

const onDelete = "updateStrategy: {type: OnDelete},"

// The knobs that only histories with certain features turn. Their first position is that of the first edition.
var (
	engineKnob  = knob{part: "store", name: "engine", valid: []string{"one", "two"}, crash: "broken"}
	membersKnob = knob{part: "store", name: "members", valid: []string{"2", "1"}}
	updatesKnob = knob{part: "store", name: "updates", valid: []string{onDelete, ""}}
	sidecarKnob = knob{part: "web", name: "sidecar", valid: []string{""}, crash: "{name: sidecar, image: 'example.test/sidecar:broken'}"}
	verdictKnob = knob{part: "smoke", name: "verdict", valid: []string{""}, crash: "broken"}
)

// structureKnobs returns the knobs that move, remove and rename a part, and change its role. The home "" removes it.
func structureKnobs(part string) []knob {
	if part == "migrate" {
		return nil
	}
	roles := []string{"", keptRole}
	if slices.Contains([]string{"settings", "login", "robot", "seed"}, part) {
		roles = append(roles, hookRole)
	}
	return []knob{
		{part: part, name: part + ".home", valid: []string{"app", "extra", ""}},
		{part: part, name: part + ".name", valid: []string{part, part + "-new"}},
		{part: part, name: part + ".role", valid: roles},
	}
}

// An edition has the position of each knob, by its name.
type edition map[string]string

// A turn is one edit of a pull request.
type turn struct {
	knob
	to string
}

func (t turn) String() string { return t.name + " = {" + t.to + "}" }

func (t turn) isMistake() bool { return slices.Contains(t.mistakes, t.to) }

func (t turn) mayBeRefused() bool { return t.isMistake() || t.immutable }

func (t turn) isCrash() bool { return t.crash != "" && t.to == t.crash }

func (t turn) isStructural() bool { return strings.Contains(t.name, ".") }

func draw[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// firstEdition returns a valid edition. Most of its parts are ordinary objects of the Unit app.
func firstEdition(random *rand.Rand) edition {
	e := edition{"scaler.home": "app", "scaler.name": "scaler", "migrate.home": "app", "migrate.name": "migrate", "migrate.role": hookRole,
		"smoke.home": "app", "smoke.name": "smoke", "smoke.role": "helm.sh/hook: post-upgrade", "store.name": "store"}
	for _, k := range []knob{engineKnob, membersKnob, updatesKnob, sidecarKnob, verdictKnob} {
		e[k.name] = k.valid[0]
	}
	for _, k := range contentKnobs {
		e[k.name] = draw(random, k.valid)
		for _, structure := range structureKnobs(k.part) {
			e[structure.name] = structure.valid[0]
		}
	}
	unusual := draw(random, structureKnobs(draw(random, []string{"settings", "login", "robot", "seed", "uploads"})))
	e[unusual.name] = draw(random, unusual.valid)
	return e
}

// drawTurns returns the edits of a pull request. They often share a part, because two edits of one object are the hard ones.
func (e edition) drawTurns(random *rand.Rand) (turns []turn) {
	add := func(k knob, positions []string) {
		if others := e.without(k, positions); len(others) > 0 && !hasTurn(turns, k.name) {
			turns = append(turns, turn{k, draw(random, others)})
		}
	}
	for count := 2 + random.IntN(2); len(turns) < count; {
		switch k := draw(random, contentKnobs); {
		case random.IntN(5) == 0:
			add(k, k.mistakes)
		case !k.immutable || random.IntN(2) == 0:
			add(k, k.valid)
		}
	}
	knobs := structureKnobs(draw(random, turns).part)
	switch n := random.IntN(10); {
	case knobs == nil:
	case n < 4:
		add(knobs[0], []string{"app", "extra"})
	case n < 8:
		k := draw(random, knobs)
		add(k, k.valid)
	}
	return turns
}

// without returns the positions apart from the one that the knob has.
func (e edition) without(k knob, positions []string) []string {
	return slices.DeleteFunc(slices.Clone(positions), func(p string) bool { return p == e[k.name] })
}

// drawTurn turns a knob to another valid position.
func (e edition) drawTurn(random *rand.Rand, k knob) turn {
	return turn{k, draw(random, e.without(k, k.valid))}
}

func hasTurn(turns []turn, name string) bool {
	return slices.ContainsFunc(turns, func(t turn) bool { return t.name == name })
}

func (e edition) turned(turns []turn) edition {
	next := maps.Clone(e)
	for _, t := range turns {
		next[t.name] = t.to
	}
	return next
}

func (e edition) isAutoscaled() bool { return slices.Contains(autoscaledReplicas, e["replicas"]) }

// unitOf returns the Unit that the edition gives the part of an object, or "".
func (e edition) unitOf(o *unstructured.Unstructured) string {
	if part := partOf(o); part != "anchor" {
		return e[part+".home"]
	}
	return o.GetName()
}

func partOf(o *unstructured.Unstructured) string { return o.GetLabels()[partLabel] }

// partLabel marks the objects of the model, unlike those of Helm and the controllers.
const partLabel = "example.test/part"

// manifests returns the manifest of each part that a Unit has, by part. Only a chart has the migration.
func (e edition) manifests(unit string, isChart bool) map[string]string {
	var positions []string
	for name, position := range e {
		positions = append(positions, "<"+name+">", position)
	}
	all := map[string]string{"anchor": doc("{apiVersion: v1, kind: ConfigMap, metadata: {name: " + unit + ", labels: {" + partLabel + ": anchor}}}")}
	for part, content := range parts {
		isOmitted := (part == "scaler" && !e.isAutoscaled()) || (part == "migrate" && !isChart) || (part == "smoke" && e["verdict"] == "")
		if e[part+".home"] != unit || isOmitted {
			continue
		}
		metadata := "metadata: {name: " + e[part+".name"] + ", labels: {" + partLabel + ": " + part + "}, annotations: {" + e[part+".role"] + "}}, "
		all[part] = doc("{" + metadata + strings.NewReplacer(positions...).Replace(content) + "}")
	}
	return all
}
