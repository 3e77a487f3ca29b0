package ociimages

import (
	"cmp"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/shell"
)

// anyValue stands for a variable whose value is not known before the build, so that a path with it is a pattern.
const anyValue = "*"

// A scope holds the variables of a stage, or those before the first FROM.
type scope struct {
	lex            *shell.Lex
	values, global map[string]string
}

// declare records the variables of an ARG or ENV instruction. given holds the build arguments.
func (s scope) declare(c instructions.Command, given map[string]string) {
	switch c := c.(type) {
	case *instructions.ArgCommand:
		for _, pair := range c.Args {
			fallback := s.global[pair.Key]
			if pair.Value != nil {
				fallback, _ = s.expand(*pair.Value) // the build reports invalid syntax
			}
			if value := cmp.Or(given[pair.Key], fallback); value != "" || pair.Value != nil {
				s.values[pair.Key] = value
			}
		}
	case *instructions.EnvCommand:
		for _, pair := range c.Env {
			s.values[pair.Key], _ = s.expand(pair.Value)
		}
	}
}

func (s scope) expand(word string) (string, error) {
	var env []string
	for name, value := range s.values {
		env = append(env, name+"="+value)
	}
	_, unknown, _ := s.lex.ProcessWord(word, shell.EnvsFromSlice(env)) // the next call returns the same error
	for name := range unknown {
		env = append(env, name+"="+anyValue)
	}
	expanded, _, err := s.lex.ProcessWord(word, shell.EnvsFromSlice(env))
	return expanded, err
}
