package application

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

var (
	// spellings group the names of one environment. These words suggest an environment even as a part of a longer name, unlike
	// common names such as demo and test.
	spellings = [][]string{{"dev", "development", "develop"}, {"staging", "stage", "stg"}, {"prod", "production", "prd"},
		{"qa"}, {"uat"}, {"preprod", "preproduction"}}
	// genericWords are the names of directories that say nothing about an application. They are left out of the names of Units.
	genericWords = strings.Fields(`k8s kube kubernetes kustomize manifest manifests specs specifications yaml overlay overlays base deploy
		deployment deployments env envs environment environments infra infrastructure config gitops apps services src`)
	// fixtureDirs hold files that no environment runs.
	fixtureDirs = strings.Fields("test tests e2e fixture fixtures sample samples example demos extras contrib hack")
	// testWords suggest such a directory as a part of its name, as in integration-tests. So may a service, such as speed-test.
	testWords = strings.Fields("test tests testing testdata e2e fixture fixtures")
)

// environmentNames are the names of the Project's environments. Its methods recognize environments in paths.
type environmentNames []string

// spellingsOf returns a name, followed by its other spellings.
func spellingsOf(name string) []string {
	for _, group := range spellings {
		if slices.Contains(group, name) {
			return append([]string{name}, filter(group, func(other string) bool { return other != name })...)
		}
	}
	return []string{name}
}

func suggestsEnvironment(word string) bool {
	return slices.ContainsFunc(spellings, func(group []string) bool { return slices.Contains(group, word) })
}

// named returns the environment that has a name in any spelling, or "".
func (names environmentNames) named(name string) string {
	for _, spelling := range spellingsOf(name) {
		if slices.Contains(names, spelling) {
			return spelling
		}
	}
	return ""
}

// ofDir returns the environment that the name of a directory stands for, or "". It need not be one of the Project's.
func (names environmentNames) ofDir(name string) string {
	words := strings.Split(slug(name), "-")
	for _, candidate := range []string{slug(name), strings.Join(withoutWords(words, genericWords), "-")} { // as in k8s-prod
		if environment := names.named(candidate); environment != "" {
			return environment
		}
	}
	if scaffold.IsCommonEnvironment(name) || slices.ContainsFunc(words, suggestsEnvironment) {
		return name
	}
	return ""
}

// ofFile returns the environment that a relative path names, as prod/app.yaml and app-prod.yaml do, or "".
func (names environmentNames) ofFile(file string) string {
	elements := strings.Split(file, "/")
	for _, dir := range elements[:len(elements)-1] {
		if environment := names.ofDir(dir); environment != "" {
			return environment
		}
	}
	words := scaffold.Words(elements[len(elements)-1])
	longest := ""
	for _, name := range names {
		if _, found := cutWords(words, name); found && len(name) > len(longest) {
			longest = name
		}
	}
	if at := slices.IndexFunc(words, suggestsEnvironment); longest == "" && at >= 0 {
		return names.ofDir(words[at])
	}
	return longest
}

// isFixture reports whether a directory lies in one of tests or samples, which is not named after one of the environments.
func isFixture(dir string, environments ...string) bool {
	return slices.ContainsFunc(strings.Split(strings.ToLower(dir), "/"), func(element string) bool {
		return slices.Contains(fixtureDirs, element) && !slices.Contains(environments, element)
	})
}

// suggestsTest reports whether a directory lies in one whose name has a word for tests, and is not that of one of the environments.
func (names environmentNames) suggestsTest(dir string) bool {
	return slices.ContainsFunc(strings.Split(dir, "/"), func(element string) bool {
		hasTestWord := slices.ContainsFunc(strings.Split(slug(element), "-"), func(word string) bool { return slices.Contains(testWords, word) })
		return hasTestWord && !slices.Contains(names, names.ofDir(element))
	})
}

// setAside returns the note for a directory whose files get a Unit only on request, and "" for other directories.
func (names environmentNames) setAside(dir string) string {
	switch {
	case isFixture(dir, names...):
		return noteFixture
	case scaffold.IsHidden(dir):
		return noteHidden
	}
	return ""
}

// cutWords removes each occurrence of the words of a name, and reports whether there was one.
func cutWords(words []string, name string) (rest []string, found bool) {
	wanted := scaffold.Words(name)
	for len(words) > 0 {
		if len(wanted) > 0 && len(words) >= len(wanted) && slices.Equal(words[:len(wanted)], wanted) {
			words = words[len(wanted):]
			found = true
			continue
		}
		rest = append(rest, words[0])
		words = words[1:]
	}
	return rest, found
}

func withoutWords(words, unwanted []string) []string {
	return filter(words, func(word string) bool { return !slices.Contains(unwanted, word) })
}
