// Package stack expands StackTemplates and Stacks into Units and their projections (docs/spec/stacks.md). Expansion is
// deterministic and does no I/O.
//
// A StackTemplate describes several Units with parameters, much like a Helm chart, and a Stack is one instance of it. If the
// template has a Unit with the local name "db", the Stack "shop" gets a Unit with the qualified name "shop/db". projection.go
// explains how a desired Stack records the result.
package stack

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
)

// A Template is the content of a StackTemplate, in normal form.
type Template struct {
	// File and Name are those of the document; errors name the file.
	File, Name string
	// Interpolate enables ${{ }} expressions.
	Interpolate bool
	// Parameters are the declared ones: a list of {name, type, default} in authored order.
	Parameters *document.Node
	// UnitTemplates hold {apiVersion, kind, spec, dependsOn} by local name, in authored order. References are in normal form, unless
	// they may be interpolated.
	UnitTemplates *document.Node
}

// A Unit is one of the Units that a Stack declares: a Unit template with the Stack's parameters and overrides applied.
type Unit struct {
	// Name does not include the Stack.
	Name, APIVersion, Kind string
	// Spec has its parameters substituted and its source normalized. References still use local names.
	Spec *document.Node
	// DependsOn are local names in authored order.
	DependsOn []string
	// OwnRevision is set if the source names its revision, instead of taking the template's.
	OwnRevision bool

	// origins say which parameter or override supplied each value, for error messages.
	origins []resource.Origin
}

// SourceRevision returns the commit of the Unit's files, or "" for a Unit without a source.
func (u Unit) SourceRevision() string { return u.Spec.Path("source", "revision").Str() }

// Equal reports whether two declarations give the same Unit.
func (u Unit) Equal(other Unit) bool {
	if u.Name != other.Name || u.Kind != other.Kind {
		return false
	}
	return document.Equal(u.Spec, other.Spec) && slices.Equal(u.DependsOn, other.DependsOn)
}

// UnitTemplate returns the JSON Pointer of a Unit in a StackTemplate.
func UnitTemplate(unit string) string { return "/spec/unitTemplates/" + document.PointerToken(unit) }

// NewTemplate reads a StackTemplate's spec and checks its parameters and dependencies.
func NewTemplate(file, name string, spec *document.Node) (*Template, error) {
	spec = RestoreSpellings(spec)
	errs := errorList{file: file}
	interpolate := document.As[bool](spec.Get("interpolate"))
	declared := map[string]bool{}
	for i, p := range spec.Get("parameters").Items() {
		if declared[p.Get("name").Str()] {
			errs.add(p, fmt.Sprintf("/spec/parameters/%d/name", i),
				fmt.Sprintf("the parameter %q is declared twice", p.Get("name").Str()), "remove one of them")
		}
		declared[p.Get("name").Str()] = true
	}
	templates := document.NewMap()
	dependencies := &graph.Graph{}
	edges := map[string][]string{}
	for _, f := range spec.Get("unitTemplates").Fields() {
		at := "/spec/unitTemplates/" + document.PointerToken(f.Key)
		dependsOn := f.Value.Get("dependsOn")
		if dependsOn.IsNull() {
			dependsOn = document.NewList()
		}
		for i, d := range dependsOn.Items() {
			switch pointer := fmt.Sprintf("%s/dependsOn/%d", at, i); {
			case d.Str() == f.Key:
				errs.add(d, pointer, "a Unit cannot depend on itself", "remove it")
			case !spec.Get("unitTemplates").Has(d.Str()):
				errs.add(d, pointer, fmt.Sprintf("the template has no Unit %q", d.Str()), "correct the name")
			default:
				edges[f.Key] = append(edges[f.Key], d.Str())
			}
		}
		dependencies.Add(f.Key, edges[f.Key]...)
		normal := f.Value.Get("spec")
		var err error
		if !interpolate {
			normal, err = expression.Normal(normal, false)
		}
		if err != nil {
			var invalid *document.Error
			if !errors.As(err, &invalid) {
				return nil, err
			}
			placed := *invalid
			placed.File = file
			placed.Pointer = at + invalid.Pointer
			errs.all = append(errs.all, &placed)
			continue
		}
		templates.Add(document.Field{Key: f.Key, Line: f.Line, Column: f.Column, Value: document.NewMap(
			document.NewField("apiVersion", f.Value.Get("apiVersion")), document.NewField("kind", f.Value.Get("kind")),
			document.NewField("spec", normal), document.NewField("dependsOn", dependsOn))})
	}
	for _, cycle := range dependencies.Cycles() {
		errs.add(spec.Get("unitTemplates").Get(cycle[0]), "/spec/unitTemplates/"+cycle[0]+"/dependsOn",
			"the Units depend on each other: "+strings.Join(cycle, ", "), "remove one of the dependencies")
	}
	if err := errs.err(); err != nil {
		return nil, err
	}
	return &Template{File: file, Name: name, Interpolate: interpolate, Parameters: spec.Get("parameters"), UnitTemplates: templates}, nil
}

// Content returns the fields of a desired StackTemplate's spec that hold the template's text.
func (t *Template) Content() *document.Node {
	content := document.NewMap()
	if t.Interpolate {
		content.Add(document.NewField("interpolate", document.NewBool(true)))
	}
	content.Add(document.NewField("parameters", t.Parameters), document.NewField("unitTemplates", t.UnitTemplates))
	return content
}

// ContentDigest identifies the template's content, regardless of order.
func (t *Template) ContentDigest() string {
	return resource.TemplateContentDigest(t.Content())
}

// HasRepositorySource reports whether a Unit of the template may take files from a repository. The template then needs a source
// context, which names the repository and the commit.
func (t *Template) HasRepositorySource() bool {
	return slices.ContainsFunc(t.UnitTemplates.Fields(), func(f document.Field) bool {
		spec := f.Value.Get("spec")
		return hasSource(spec) || (t.Interpolate && !spec.Get("source").IsNull())
	})
}

func hasSource(n *document.Node) bool {
	return n.Contains(func(n *document.Node) bool {
		source := n.Get("source")
		return !source.IsNull() && source.Contains(func(n *document.Node) bool { return n.Has("path") || n.Has(string(expression.FromParameter)) })
	})
}
