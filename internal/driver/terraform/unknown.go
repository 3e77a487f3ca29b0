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
func (pl *planner) previewUnknown(ctx context.Context) (*plan, error) {
	paths := pl.unknownVariables()
	if len(paths) == 0 {
		return pl.preview(ctx, planMode{})
	}
	original, err := readNativeFiles(pl.cli.dir)
	if err != nil {
		return nil, err
	}
	if err := replaceFiles(pl.cli.dir, config.WithUnknownVariables(original, paths)); err != nil {
		return nil, err
	}
	earlier := *pl.warned
	p, planErr := pl.preview(ctx, planMode{})
	if planErr != nil {
		*pl.warned = earlier
	}
	if err := replaceFiles(pl.cli.dir, original); err != nil || planErr == nil || ctx.Err() != nil {
		return p, errors.Join(planErr, err)
	}
	pl.warned.add("The Unit cannot be planned with unknown inputs, so this plan uses their last or fallback values. " +
		"Changes that the real values cause will count as not reviewed:\n" + planErr.Error())
	return pl.preview(ctx, planMode{})
}

// unknownVariables returns the unknown values as a variable name followed by object keys. A list is unknown as a whole.
func (pl *planner) unknownVariables() [][]string {
	var paths [][]string
	for _, pointer := range pl.unit.Unknown {
		rest, isVariable := strings.CutPrefix(pointer, "/terraform/variables")
		keys, err := document.ParsePointer(rest)
		if !isVariable || err != nil || pl.settings.Variables == nil {
			continue
		}
		if len(keys) == 0 {
			for _, f := range pl.settings.Variables.Fields() {
				paths = append(paths, []string{f.Key})
			}
		}
		for len(keys) > 0 && pl.settings.Variables.Path(keys...) == nil {
			keys = keys[:len(keys)-1]
		}
		if len(keys) > 0 {
			paths = append(paths, keys)
		}
	}
	return paths
}

func readNativeFiles(dir string) (map[string][]byte, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() || name[0] == '.' || !config.IsNativeFile(name) {
			continue
		}
		if files[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// replaceFiles writes into the private checkout. It replaces symbolic links, whose targets other modules may share.
func replaceFiles(dir string, files map[string][]byte) error {
	for name, data := range files {
		file := filepath.Join(dir, name)
		if err := os.Remove(file); err != nil {
			return err
		}
		if err := os.WriteFile(file, data, privateFile); err != nil {
			return err
		}
	}
	return nil
}
