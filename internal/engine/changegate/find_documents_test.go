package changegate

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func TestChoicesOfFiles(t *testing.T) {
	t.Parallel()
	api, db := observed.UnitKey("api"), observed.UnitKey("db")
	for _, test := range []struct {
		name  string
		files map[observed.RootKey][]string
		want  [][]string
	}{
		{"no document gives no empty selection, which would delete a partition", nil, nil},
		{"a missing document is left out", map[observed.RootKey][]string{db: {"core/any.yaml"}}, [][]string{{"core/any.yaml"}}},
		{"neighbours stay together, and the environment's name comes first",
			map[observed.RootKey][]string{api: {"dev/api.yaml", "prod/api.yaml"}, db: {"dev/db.yaml", "prod/db.yaml"}},
			[][]string{{"prod/api.yaml", "prod/db.yaml"}, {"dev/api.yaml", "dev/db.yaml"}}},
		{"each version in one directory is tried",
			map[observed.RootKey][]string{db: {"core/large.yaml", "core/small.yaml"}},
			[][]string{{"core/large.yaml"}, {"core/small.yaml"}}},
		{"another environment's document does not replace the own one",
			map[observed.RootKey][]string{db: {"envs/dev/units/db.yaml", "envs/prod/units/db.yaml", "fix/db.yaml"}},
			[][]string{{"envs/prod/units/db.yaml"}, {"fix/db.yaml"}}},
		{"an environment without its own document may share another's",
			map[observed.RootKey][]string{db: {"envs/dev/units/db.yaml"}}, [][]string{{"envs/dev/units/db.yaml"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			index := documentIndex{files: test.files, environments: "envs", environment: "prod"}
			if diff := cmp.Diff(test.want, index.choices([]observed.RootKey{api, db})); diff != "" {
				t.Errorf("choices (-want +got):\n%s", diff)
			}
		})
	}
}
