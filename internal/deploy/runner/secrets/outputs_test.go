package secrets

import (
	"encoding/base64"
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

func TestCheckOutputs(t *testing.T) {
	t.Parallel()
	node := func(text string) *document.Node {
		n, err := document.Decode("x.yaml", []byte("{"+text+"}"))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	const pem = "-----BEGIN KEY-----\nprivate\n"
	for _, tc := range []struct {
		name, own, other, outputs, variables, previous string
		refused                                        bool
	}{
		{name: "within a string", own: "hunter2", outputs: `x: [{a: "u:hunter2@db"}]`, refused: true},
		{name: "as a key", own: "hunter2", outputs: `x: {hunter2: 1}`, refused: true},
		{name: "as a number", own: "12345678", outputs: `x: 12345678`, refused: true},
		{name: "URL-encoded", own: "hunter/2", outputs: `x: "u:hunter%2F2@db"`, refused: true},
		{name: "in base64", own: "hunter2", outputs: `x: aHVudGVyMg==`, refused: true},
		{name: "of another Unit", other: "hunter2", outputs: `x: hunter2`, refused: true},
		{name: "several lines", own: pem, outputs: `x: "-----BEGIN KEY-----\nprivate"`, refused: true},
		{name: "one common line", own: pem, outputs: `x: "-----BEGIN KEY-----\npublic"`},
		{name: "short and whole", own: "4711", outputs: `x: "4711"`, refused: true},
		{name: "short within a string", own: "4711", outputs: `x: vpc-04711a`},
		{name: "short and of another Unit", other: "5432", outputs: `x: 5432`},
		{name: "unset", outputs: `x: ""`},
		{name: "not observed", own: "hunter2", outputs: `z: hunter2`},
		{name: "already in the spec", own: "hunter2", outputs: `x: hunter2`, variables: `url: "u:hunter2@db"`},
		{name: "already recorded", own: "hunter2", outputs: `x: hunter2@new`, previous: `outputs: {x: hunter2@old}`},
		{name: "rotated", own: "hunter3", outputs: `x: hunter3`, previous: `outputs: {x: hunter2}`, refused: true},
	} {
		g := NewGuard(Config{Job: []string{"OWN=" + tc.own, "OTHER=" + tc.other}})
		g.Declare("Terraform", node(`secretEnv: {A: OTHER}`))
		u := drivertest.Unit(driver.Unit{Kind: "Terraform", Previous: driver.Previous{Result: node(tc.previous)},
			Spec: node(`secretEnv: {A: OWN}, terraform: {observeOutputs: [x], variables: {` + tc.variables + `}}`)})
		if err := g.CheckOutputs(drivertest.Stub{}, u, node(tc.outputs)); (err != nil) != tc.refused {
			t.Errorf("%s: want refused %t, got %v", tc.name, tc.refused, err)
		}
	}
}

func TestCheckOutputsKnowsTheJobsPasswords(t *testing.T) {
	t.Parallel()
	key := strings.Repeat("header of a key ", 4) + "private"
	sharedLine := base64.StdEncoding.EncodeToString([]byte(strings.Repeat("header of a key ", 4) + "public"))[:76]
	type row struct {
		name, variable, output, spec, previous, file string
		refused                                      bool
	}
	rows := []row{
		{name: "in a URL", variable: "DATABASE=postgres://app:hunter%2F2@db", output: "hunter/2", refused: true},
		{name: "in a public URL", variable: "PUBLIC_URL=https://app:hunter2@web", output: "hunter2", refused: true},
		{name: "the rest of a URL", variable: "DATABASE=postgres://application:hunter2@database", output: "application@database"},
		{name: "the tag of an image", variable: "IMAGE=web:1.20.3@sha256:0a", output: "1.20.3"},
		{name: "with colours", variable: "DB_PASS=hunter2", output: "hun\x1b[1mter2", refused: true},
		{name: "short", variable: "DB_PASS=5432", output: "5432"},
		{name: "a line of wrapped base64", variable: "TLS_PRIVATE_KEY=" + key, output: sharedLine},
		{name: "in the spec", variable: "DB_PASS=hunter2", output: "hunter2", spec: "hunter2"},
		{name: "already recorded", variable: "DB_PASS=hunter2", output: "hunter2", previous: "u:hunter2@db"},
		{name: "rotated", variable: "DB_PASS=hunter3", output: "hunter3", previous: "hunter2", file: "hunter2", refused: true},
		{name: "in a file", variable: "DB_PASS=hunter2", output: "hunter2", file: "DB_PASS: hunter2"},
		{name: "declared and in a file", variable: "DECLARED_PASS=hunter2", output: "hunter2", file: "hunter2", refused: true},
	}
	for name := range strings.FieldsSeq("PGPASSWORD TF_VAR_db_password LDAP_PASSWD GPG_PASSPHRASE CLIENT_SECRET npm_token DB_PASS MYSQL_PWD " +
		"DD_API_KEY AWS_SECRET_ACCESS_KEY SECRET_KEY SSH_PRIVATE_KEY") {
		rows = append(rows, row{name: name, variable: name + "=hunter2", output: "u:hunter2@db", refused: true})
	}
	for name := range strings.FieldsSeq("NEXT_PUBLIC_MAP_TOKEN TF_VAR_public_api_key AWS_ACCESS_KEY_ID DB_SECRET_NAME PARTITION_KEY PWD OLDPWD BYPASS") {
		rows = append(rows, row{name: name, variable: name + "=hunter2", output: "hunter2"})
	}
	mapping := func(key, value string) *document.Node { return document.NewMap().With(key, document.NewString(value)) }
	for _, r := range rows {
		u := drivertest.Unit(driver.Unit{Kind: "Command", Previous: driver.Previous{Result: mapping("x", r.previous)},
			Spec: document.NewMap().With("env", mapping("A", r.spec)).With("secretEnv", mapping("B", "DECLARED_PASS")).
				With("observeOutputs", document.NewStrings([]string{"x"}))})
		drivertest.Wire(&u, drivertest.Stubs{Commit: func() (fs.FS, error) { return fstest.MapFS{"a/b": {Data: []byte(r.file)}, "c": {}}, nil }})
		err := NewGuard(Config{Job: []string{r.variable}}).CheckOutputs(drivertest.Stub{}, u, mapping("x", r.output))
		if (err != nil) != r.refused {
			t.Errorf("%s: want refused %t, got %v", r.name, r.refused, err)
		}
	}
}
