package schemacache

import (
	"archive/zip"
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A reduction holds the types that the schemas of a plan omit, and the evidence that the plan does not need them. The zero value omits none.
type reduction struct {
	all, omitted typeSet
	// searched holds the digests of the configuration files that were searched for types.
	searched map[[sha256.Size]byte]bool
	// stateHadTypes reports that the pulled state named at least one type.
	stateHadTypes bool
}

// reduce omits the types that neither the module nor its state names. If it cannot read them, it omits none.
func reduce(all typeSet, m Module, pullState func(io.Writer) error) reduction {
	searched := map[[sha256.Size]byte]bool{}
	inSources := newTypeFinder(all)
	err := m.eachSource(func(source []byte) {
		inSources.scanSource(source)
		searched[sha256.Sum256(source)] = true
	})
	inState := newTypeFinder(all)
	if err != nil || pullState(inState) != nil {
		return reduction{}
	}
	omitted := maps.Clone(all)
	maps.DeleteFunc(omitted, func(name string, _ bool) bool { return inSources.found[name] || inState.found[name] })
	return reduction{all: all, omitted: omitted, searched: searched, stateHadTypes: len(inState.found) > 0}
}

// check makes sure that a saved plan had the schema of every type in its own configuration and state. The layout of the plan is not a public
// interface, so finding no omitted type proves nothing unless both parts are recognized.
func (r reduction) check(plan *zip.Reader) error {
	if len(r.omitted) == 0 {
		return nil
	}
	if !r.searchedConfigurationOf(plan) {
		return fmt.Errorf("%w: the saved plan has an unknown configuration", errIncompatible)
	}
	found, err := r.typesInStateOf(plan)
	if err != nil {
		return fmt.Errorf("%w: the state in the saved plan: %w", errIncompatible, err)
	}
	if r.stateHadTypes && len(found) == 0 {
		return errors.New("the saved plan has none of the types of the state")
	}
	// The state was pulled without its lock and may have changed since. The tool does not always fail then: it skips resources outside -target.
	if lacked := slices.DeleteFunc(found, func(name string) bool { return !r.omitted[name] }); len(lacked) > 0 {
		return errors.New("the plan lacked the schema of " + strings.Join(lacked, ", "))
	}
	return nil
}

// searchedConfigurationOf reports whether a saved plan has configuration files, and only such that were searched.
func (r reduction) searchedConfigurationOf(plan *zip.Reader) bool {
	found := false
	for _, entry := range plan.File {
		if !strings.HasPrefix(entry.Name, "tfconfig/m-") {
			continue
		}
		source, err := fs.ReadFile(plan, entry.Name)
		if err != nil || !r.searched[sha256.Sum256(source)] {
			return false
		}
		found = true
	}
	return found
}

// stateHeader matches the start of a state in the format that names its types in plain text.
var stateHeader = regexp.MustCompile(`^\{\s*"version":\s*4,`)

// typesInStateOf returns the sorted types in the state from which a saved plan was made.
func (r reduction) typesInStateOf(plan fs.FS) ([]string, error) {
	file, err := plan.Open("tfstate-prev")
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	state := bufio.NewReader(file)
	if start, _ := state.Peek(state.Size()); !stateHeader.Match(start) { // a small state ends earlier
		return nil, errors.New("its format is unknown")
	}
	finder := newTypeFinder(r.all)
	_, err = io.Copy(finder, state)
	return slices.Sorted(maps.Keys(finder.found)), err
}
