package terraform

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// previewUnknown plans with the Unit's unknown variables as "known after apply", so that the plan shows every resource that
// their real values can change. If the tool needs one of them to plan at all, it plans with the placeholders.
func (s *session) previewUnknown(ctx context.Context) (*plan, error) {
	paths := s.unknownVariables()
	if len(paths) == 0 {
		return s.preview(ctx, planMode{})
	}
	original, err := s.readRootModule()
	if err != nil {
		return nil, err
	}
	if err := s.replaceFiles(config.WithUnknownVariables(original, paths)); err != nil {
		return nil, err
	}
	warned := s.warned
	s.warned = warnings{}
	p, planErr := s.preview(ctx, planMode{})
	if planErr == nil {
		for _, text := range s.warned.list() {
			warned.add(text)
		}
	}
	s.warned = warned
	if err := s.replaceFiles(original); err != nil || planErr == nil || ctx.Err() != nil {
		return p, errors.Join(planErr, err)
	}
	s.warned.add("The Unit cannot be planned with unknown inputs, so this plan uses their last or fallback values. " +
		"Changes that the real values cause will count as not reviewed:\n" + planErr.Error())
	return s.preview(ctx, planMode{})
}

// unknownVariables returns the unknown values as a variable name followed by object keys. A list is unknown as a whole.
func (s *session) unknownVariables() [][]string {
	var paths [][]string
	for _, pointer := range s.unit.Unknown {
		rest, isVariable := strings.CutPrefix(pointer, "/terraform/variables")
		keys, err := document.ParsePointer(rest)
		if !isVariable || err != nil || s.spec.Variables == nil {
			continue
		}
		if len(keys) == 0 {
			for _, f := range s.spec.Variables.Fields() {
				paths = append(paths, []string{f.Key})
			}
		}
		for len(keys) > 0 && s.spec.Variables.Path(keys...) == nil {
			keys = keys[:len(keys)-1]
		}
		if len(keys) > 0 {
			paths = append(paths, keys)
		}
	}
	return paths
}

func (s *session) readRootModule() (map[string][]byte, error) {
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, entry := range entries {
		name := entry.Name()
		if ext := filepath.Ext(name); entry.IsDir() || name[0] == '.' || ext != ".tf" && ext != ".tofu" {
			continue
		}
		if files[name], err = os.ReadFile(filepath.Join(s.dir, name)); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// replaceFiles writes into the private checkout. It replaces symbolic links, whose targets other modules may share.
func (s *session) replaceFiles(files map[string][]byte) error {
	for name, data := range files {
		file := filepath.Join(s.dir, name)
		if err := os.Remove(file); err != nil {
			return err
		}
		if err := os.WriteFile(file, data, privateFile); err != nil {
			return err
		}
	}
	return nil
}
