// Package lazyregexp compiles regular expressions on first use. The program declares hundreds, a command uses few of them, and
// compiling all of them would be a large part of its start.
package lazyregexp

import (
	"errors"
	"regexp"
	"sync"
)

// A Regexp is a [regexp.Regexp] that is not compiled yet. Its methods are those of that type, and panic if the pattern is invalid.
type Regexp struct {
	pattern  string
	compiled func() *regexp.Regexp
}

// declared has the patterns of all calls to New, for Check.
var declared struct {
	sync.Mutex
	patterns []string
}

// New returns the Regexp of a pattern. Use it to initialise package variables: the pattern is remembered until the process ends.
func New(pattern string) *Regexp {
	declared.Lock()
	defer declared.Unlock()
	declared.patterns = append(declared.patterns, pattern)
	return &Regexp{pattern: pattern, compiled: sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(pattern) })}
}

// Check compiles the patterns of all linked packages, and returns their number and their errors. A test of the program calls it, so
// that an invalid pattern cannot wait for its first use.
func Check() (int, error) {
	declared.Lock()
	defer declared.Unlock()
	var errs []error
	for _, pattern := range declared.patterns {
		_, err := regexp.Compile(pattern)
		errs = append(errs, err)
	}
	return len(declared.patterns), errors.Join(errs...)
}

// String returns the pattern, without compiling it.
func (r *Regexp) String() string { return r.pattern }
