package application

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestInputsOfBuildSteps(t *testing.T) {
	t.Parallel()
	action := func(with ...string) (job string) {
		for _, inputs := range with {
			job += "  - {uses: docker/build-push-action@v6, with: {" + inputs + "}}\n"
		}
		return "steps:\n" + job
	}
	for name, test := range map[string]struct {
		job, settings string
		// want has the places of each note, and the input that it names.
		want []string
	}{
		"an action": {job: action(`context: ./api, target: runtime, platforms: "linux/arm64\nlinux/amd64", secrets: npm=made-up, labels: a=b`),
			want: list("api/Dockerfile (runtime in ci.sh) target", "api/Dockerfile (linux/arm64,linux/amd64 in ci.sh) platforms",
				"api/Dockerfile (in ci.sh) secrets", "api/Dockerfile (in ci.sh) labels")},
		"a command": {job: "docker buildx build --push --platform=linux/arm64 \\\n --ssh default -t \"$IMAGE:${{ github.sha }}\" db && echo --target a",
			want: list("db/Dockerfile (linux/arm64 in ci.sh) platforms", "db/Dockerfile (in ci.sh) ssh")},
		"another context":       {job: action("file: api/Dockerfile"), want: list("api/Dockerfile (. in ci.sh) context")},
		"a variable":            {job: "env: {DIR: ., FILE: api/Dockerfile}\n" + action(`context: "${{ env.DIR }}", file: "${{ env.FILE }}"`), want: list("api/Dockerfile (. in ci.sh) context")},
		"a matrix":              {job: action(`context: "${{ matrix.dir }}", platforms: "${{ matrix.on }}"`), want: list("api/Dockerfile (in ci.sh),db/Dockerfile (in ci.sh) platforms")},
		"a stage of one image":  {job: "cd $DIR; docker build --target runtime .", want: list("api/Dockerfile (runtime in ci.sh) target")},
		"what the Unit has":     {job: action(`context: "{{defaultContext}}:api", platforms: linux/amd64, tags: a, cache-to: type=gha, target: ""`)},
		"a test beside a push":  {job: action("context: api, target: development", "context: api, push: true")},
		"the settings file":     {job: action("context: api, target: runtime"), settings: "target: runtime"},
		"the builder's options": {job: "steps: [{uses: docker/setup-buildx-action@v3, with: {platforms: linux/arm64}}]"},
		"a comment":             {job: "# docker build --target runtime api"},
	} {
		l := layout{files: files{"api/Dockerfile": "FROM a AS runtime\nFROM runtime as development\n", "api/Dockerfile.build.yaml": test.settings,
			"db/Dockerfile": "FROM a\n", "ci.sh": test.job}}
		var got []string
		for _, n := range propose(t, l.survey(t)).Notes {
			_, input, _ := strings.Cut(n.Text, "with the input ")
			input, _, _ = strings.Cut(input, ",")
			got = append(got, strings.Join(n.Places, ",")+" "+input)
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestSourceThatNamesAnotherRepository(t *testing.T) {
	t.Parallel()
	const other = "names another repository than the one to which the image of api/Dockerfile will be pushed."
	chart := func(image string) files {
		return files{"c/Chart.yaml": "name: api", "c/values.yaml": "image: " + image}
	}
	for name, test := range map[string]struct {
		files          files
		registry, want string
	}{
		"a chart":                         {chart("{repository: acme/api}"), "acme", "c (acme/api): " + other + noteNewOnDockerHub},
		"manifests":                       {files{"k8s/a.yaml": pod("r.io/api:1")}, "r.io", "k8s (r.io/api): " + other + " To keep"},
		"a registry for each environment": {chart("{repository: acme/api}"), "r.io/{environment}", "c (acme/api): " + other + " To keep"},
		"another registry":                {chart("{registry: q.io, repository: acme/api-image}"), "acme", "c (q.io/acme/api-image): names another"},
		"the same":                        {chart("{registry: r.io, repository: acme/api-image}"), "r.io/acme", ""},
		"the same on Docker Hub":          {chart("acme/api-image:1"), "docker.io/acme", ""},
		"a bare name":                     {chart("api"), "acme", ""},
		"a placeholder":                   {chart("$REGISTRY/api"), "acme", ""},
		"no answer yet":                   {chart("acme/api"), "", ""},
	} {
		test.files["api/Dockerfile"] = ""
		answers := allAnswers
		answers.Registries = strings.Fields(test.registry)
		notes := slices.DeleteFunc(propose(t, layout{files: test.files, answers: &answers}.survey(t)).Notes, isNotAboutRepository)
		if len(notes) != min(len(test.want), 1) || (len(notes) > 0 && !strings.HasPrefix(notes[0].String(), test.want)) {
			t.Errorf("%s: want %q, got %q", name, test.want, notes)
		}
	}
}
