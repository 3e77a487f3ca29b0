package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// secretReaders has a direct Unit and a Unit of a Stack that read an output of db with fromOutput, in dev and in the promoted prod.
const secretReaders = `unit dev/db; var dev/db size 1; unit dev/app db; command dev/migrate; stack dev/shop
	write modules/db/password.tf output "password" { value = "" }
	set dev/migrate spec {dependsOn: [app], secretEnv: {PASSWORD: {fromOutput: {unit: db, name: password}}}, commands: {apply: "true"}}
	set dev/shop spec.overrides.api.secretEnv.PASSWORD {fromOutput: {unit: db, name: password}}
	var dev/app size {fromEnvironment: {pointer: /name}}; set dev spec.policy.serviceUnits.core [app, migrate]
	unit prod/db; var prod/db size {fromPromotion: {}}; copy dev/migrate deployment/environments/prod/units/migrate.yaml
	unset prod/migrate spec.dependsOn; set prod spec.policy.changesBy promotion`

func TestCheckFailsForTheErrorsOfValidate(t *testing.T) {
	const (
		topic    = "checkout topic main; "
		misspelt = "set dev/migrate spec.secretEnv.PASSWORD.fromOutput.name pasword; "
		says     = `declares no output "pasword"`
	)
	row := func(name, given, then string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given, Succeeds: "push", Then: then}
	}
	enginetest.Table{
		Given: secretReaders + "; keep-passwords; ship",
		Steps: map[string]enginetest.Step{"check": checkSteps["check"], "keep-passwords": keepPasswords},
		Rows: []enginetest.Row{
			row("a misspelt output", topic+misspelt,
				"check main; stdout ::error …units/migrate.yaml,line=…"+says+"…exit 1; omits ::warning; omits no drivers ran; ! plan -e dev; prints "+says),
			row("in a Stack", topic+"set dev/shop spec.overrides.api.secretEnv.PASSWORD.fromOutput.name pasword", "check main; stdout "+says+"…exit 1"),
			row("in a promoted environment", topic+"set prod/migrate spec.secretEnv.PASSWORD.fromOutput.name pasword",
				"check main environment=prod; stdout "+says+"…exit 1; check main; stdout exit 0"),
			row("the producer has lost the output", topic+"remove modules/db/password.tf",
				`check main; stdout migrate.yaml…declares no output "password"…exit 1`),
			row("the pull request adds the output", topic+misspelt+`write modules/db/more.tf output "pasword" { value = 1 }`, "check main; stdout exit 0"),
			row("an error of the base in another document", misspelt+"push; "+topic+"release app v2", "check main; stdout "+says+"…exit 0"),
			row("an error of the base in the edited document", misspelt+"push; "+topic+"set dev/migrate spec.commands.apply date",
				"check main; stdout "+says+"…exit 1"),
			row("a merged commit", misspelt, "plan -e dev; prints "+says),
		},
	}.Run(t)
}

// A pull request makes one or two random mistakes in the documents of an environment. If validate refuses them, its check must fail.
func TestInvalidDocumentHasNoGreenCheck(t *testing.T) {
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	keepPasswords(start, "")
	start.Do(secretReaders + "; ship; checkout topic main")
	files := map[string][]string{
		"dev":  {"dev/environment", "dev/units/db", "dev/units/app", "dev/units/migrate", "dev/stacks/shop", "../stack-templates/service"},
		"prod": {"prod/environment", "prod/units/db", "prod/units/migrate"},
	}
	for seed := range hosttest.Sized[uint64](t, 4, 40, 600) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			w, random := start.Fork(t), rand.New(rand.NewPCG(seed, 0))
			env := drawFrom(random, []string{"dev", "dev", "prod"})
			for range 1 + random.IntN(2) {
				file := "deployment/environments/" + drawFrom(random, files[env]) + ".yaml"
				makeMistake(w, random, strings.Replace(file, "environments/../", "", 1))
			}
			w.Do("push")
			isValid := w.Command("validate", "-e", env) == 0
			refusal := w.Output()
			checkSteps["check"](w, "main environment="+env)
			if !isValid && strings.HasSuffix(w.Stdout, "exit 0") {
				t.Errorf("validate refuses the documents:\n%s\nbut the check passes:\n%s", refusal, w.Stdout)
			}
		})
	}
}

func drawFrom[T any](random *rand.Rand, choices []T) T { return choices[random.IntN(len(choices))] }

// makeMistake misspells, replaces or removes one value of a document, or misspells its key. It prefers the mistakes that no schema finds.
func makeMistake(w *enginetest.World, random *rand.Rand, file string) {
	doc, err := document.Decode(file, []byte(w.Read(file)))
	w.Check(err)
	isScalar := func(n *document.Node) bool { return n.Kind != document.Map && n.Kind != document.List }
	isHeader := func(at string) bool { return at == "/kind" || strings.HasSuffix(at, "/apiVersion") }
	at := drawFrom(random, slices.DeleteFunc(doc.Find(isScalar), isHeader))
	value, err := doc.At(at)
	w.Check(err)
	parentAt, key, _ := strings.CutLast(at, "/")
	parent, err := doc.At(parentAt)
	w.Check(err)
	switch kind := random.IntN(8); {
	case kind == 0 && parent.Kind == document.Map:
		doc = doc.WithAt(parentAt, parent.Without(key))
	case kind == 1 && parent.Kind == document.Map:
		doc = doc.WithAt(parentAt, parent.Without(key).With(key+"x", value))
	case kind == 2:
		doc = doc.WithAt(at, drawFrom(random, []*document.Node{document.NewInt(1), document.NewList(), document.NewString("")}))
	case kind <= 4:
		doc = doc.WithAt(at, document.NewString(drawFrom(random, []string{"app", "db", "migrate", "shop", "web", "shop/api"})))
	default:
		doc = doc.WithAt(at, document.NewString(value.Text+"x"))
	}
	text, err := document.Encode(document.YAML, doc)
	w.Check(err)
	w.T.Logf("%s, edited at %s:\n%s", file, at, text)
	w.Write(file, string(text))
}
