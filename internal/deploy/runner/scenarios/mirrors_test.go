package scenarios

import (
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestFirstMirrorWithoutABuildResult(t *testing.T) {
	const (
		converge = "converge -e dev --yes"
		deletes  = "would delete app/public/build from its target…build them with spec.prepare"
		built    = "built app/public/build; "
	)
	enginetest.Table{
		Programs: true,
		Steps: map[string]enginetest.Step{
			// mirror ENV/NAME adds a Command that only prints its rsync command.
			"mirror": enginetest.Macro(`command $1; set $1 spec.source.path app; set $1 spec.commands.apply "echo rsync --delete ./ host:www"`),
			// built DIRECTORY leaves an untracked file there, as an earlier step of the job would.
			"built": func(w *enginetest.World, dir string) { gittest.Write(w.T, filepath.Join(w.Dir, dir, "app.js"), "code") },
		},
		Given: `write .gitignore build/\nnode_modules/\n.cache/; write app/public/index.php v1; mirror dev/ship; push`,
		Rows: []enginetest.Row{{
			Name: "prepare builds it", Given: built + "! plan -e dev; prints " + deletes, Blocks: converge, Says: deletes,
			Allows: "set dev/ship spec.prepare [mkdir public/build]; deploy dev",
		}, {
			Name: "the command excludes it", Given: built + "push", Blocks: converge, Says: deletes,
			Allows: `set dev/ship spec.commands.apply "echo rsync --delete --exclude build ./ host:www"; deploy dev`,
		}, {
			Name: "a refused Command is no precedent", Given: built + "environment qa; mirror qa/ship; push; ! converge -e qa --yes", Blocks: converge, Says: deletes,
			Allows: "set dev/ship spec.prepare [mkdir public/build]; deploy dev",
		}, {
			Name: "a migration is no precedent", Blocks: converge, Says: deletes,
			Given:  built + "command dev/migrate; set dev/migrate spec.source.path app; deploy dev --unit migrate",
			Allows: "set dev/ship spec.prepare [mkdir public/build]; deploy dev",
		}, {
			Name: "packages, caches, drafts and other directories", Given: "built app/node_modules; built app/.cache; built app/draft; built other/build",
			Succeeds: converge, Then: "omits would delete",
		}, {
			Name: "a deployed Command, also in a new environment", Given: "deploy dev; " + built + "write app/public/index.php v2; push", Succeeds: converge,
			Then: "environment qa; mirror qa/site; deploy qa; omits would delete",
		}},
	}.Run(t)
}
