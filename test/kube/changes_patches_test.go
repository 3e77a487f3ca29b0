package kube

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// This file has the patches of the histories of TestChangesInCombination. The oracle runs no Kustomize: it sets the field that a patch names.

// patchKnobs are the values of the patches. The position "" has no patch, and TAG is the edition's tag, perhaps by a reference. A part is
// patched only while it is in a release.
var patchKnobs = []knob{
	{part: "web", name: "pool", valid: []string{"", "apps", "batch", "TAG"}, mistakes: []string{unmatched}},
	{part: "settings", name: "shade", valid: []string{"", "green", "no", "TAG"}, mistakes: []string{unmatched}},
	{part: "migrate", name: "lane", valid: []string{"", "fast", "slow"}},
}

// unmatched is the position of a patch that selects an object which does not exist.
const unmatched = "unmatched"

// A chartPatch is the entry of spec.patches for a part, with NAME and VALUE to be replaced, and the field that it sets.
type chartPatch struct {
	entry string
	field []string
}

var chartPatches = map[string]chartPatch{
	"web": {"{patch: {apiVersion: apps/v1, kind: Deployment, metadata: {name: NAME}, spec: {template: {spec: {nodeSelector: {pool: VALUE}}}}}}",
		[]string{"spec", "template", "spec", "nodeSelector", "pool"}},
	"settings": {"{target: {kind: ConfigMap, name: NAME}, patch: [{op: replace, path: /data/colour, value: VALUE}]}", []string{"data", "colour"}},
	"migrate": {"{target: {kind: Job, name: NAME}, patch: [{op: add, path: /spec/template/spec/nodeSelector, value: {lane: VALUE}}]}",
		[]string{"spec", "template", "spec", "nodeSelector", "lane"}},
}

// patchOf returns the position of a patch's knob, or "" if its part is in no release.
func (s *storefront) patchOf(e edition, k knob) string {
	if !isRelease(s.layouts[e[k.part+".home"]]) {
		return ""
	}
	return e[k.name]
}

// drawPatchTurn edits or removes a patch that the edition has, or adds one.
func (s *storefront) drawPatchTurn(e edition) turn {
	knobs := slices.DeleteFunc(slices.Clone(patchKnobs), func(k knob) bool { return !isRelease(s.layouts[e[k.part+".home"]]) })
	present := slices.DeleteFunc(slices.Clone(knobs), func(k knob) bool { return e[k.name] == "" })
	if len(present) > 0 && s.random.IntN(4) > 0 {
		knobs = present
	}
	k := draw(s.random, knobs)
	if len(k.mistakes) > 0 && s.random.IntN(10) == 0 {
		return turn{k, unmatched}
	}
	return e.drawTurn(s.random, k)
}

// patchEntries returns the entries of a release's spec.patches.
func (s *storefront) patchEntries(e edition, unit string) (entries []string) {
	for _, k := range patchKnobs {
		if e[k.name] == "" || e[k.part+".home"] != unit {
			continue
		}
		name, value := e[k.part+".name"], "'"+strings.Replace(e[k.name], "TAG", e["tag"], 1)+"'"
		switch {
		case e[k.name] == unmatched:
			name = unmatched
		case e[k.name] == "TAG" && s.hasProducer:
			value = strings.TrimPrefix(builtTag, "tag: ")
		}
		entries = append(entries, strings.NewReplacer("NAME", name, "VALUE", value).Replace(chartPatches[k.part].entry))
	}
	return entries
}

// applyPatches sets the field that the edition's patch of a rendered object asks for.
func (s *storefront) applyPatches(e edition, o *unstructured.Unstructured) {
	for _, k := range patchKnobs {
		switch value := s.patchOf(e, k); {
		case value == "" || k.part != partOf(o):
		case value == unmatched:
			s.fail("the deployment has passed, although the patch of %s matches nothing", k.part)
		default:
			check(s.t, unstructured.SetNestedField(o.Object, strings.Replace(value, "TAG", e["tag"], 1), chartPatches[k.part].field...))
		}
	}
}

// notePatches records how a deployed pull request has changed the patches.
func (s *storefront) notePatches(from, to edition) {
	for _, k := range patchKnobs {
		switch before, after := s.patchOf(from, k), s.patchOf(to, k); {
		case before == after, from[k.part+".home"] != to[k.part+".home"]:
		case before == "":
			s.played[patchAdded] = true
		case after == "":
			s.played[patchRemoved] = true
		default:
			s.played[patchEdited] = true
		}
	}
}
