package gate

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestChoicesOfFiles(t *testing.T) {
	t.Parallel()
	api, db := documentKey{"Unit", "api"}, documentKey{"Unit", "db"}
	for _, test := range []struct {
		name  string
		files map[documentKey][]string
		want  [][]string
	}{
		{"no document gives no empty selection, which would delete a partition", nil, nil},
		{"a missing document is left out", map[documentKey][]string{db: {"core/any.yaml"}}, [][]string{{"core/any.yaml"}}},
		{"neighbours stay together, and the environment's name comes first",
			map[documentKey][]string{api: {"dev/api.yaml", "prod/api.yaml"}, db: {"dev/db.yaml", "prod/db.yaml"}},
			[][]string{{"prod/api.yaml", "prod/db.yaml"}, {"dev/api.yaml", "dev/db.yaml"}}},
		{"each version in one directory is tried",
			map[documentKey][]string{db: {"core/large.yaml", "core/small.yaml"}},
			[][]string{{"core/large.yaml"}, {"core/small.yaml"}}},
		{"another environment's document does not replace the own one",
			map[documentKey][]string{db: {"envs/dev/units/db.yaml", "envs/prod/units/db.yaml", "fix/db.yaml"}},
			[][]string{{"envs/prod/units/db.yaml"}, {"fix/db.yaml"}}},
		{"an environment without its own document may share another's",
			map[documentKey][]string{db: {"envs/dev/units/db.yaml"}}, [][]string{{"envs/dev/units/db.yaml"}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			index := documentIndex{files: test.files, environments: "envs", environment: "prod"}
			if diff := cmp.Diff(test.want, index.choices([]documentKey{api, db})); diff != "" {
				t.Errorf("choices (-want +got):\n%s", diff)
			}
		})
	}
}
