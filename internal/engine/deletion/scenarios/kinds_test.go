package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestChangeOfKind(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/net; unit dev/other; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "a replacement without its source marks nothing",
			Given:   "image dev/net; set dev/net spec.source.path nowhere; push",
			Refuses: "converge -e dev --yes",
			Says:    `net.yaml:…: /spec/source/path: "nowhere"`,
			Then:    `unchanged ! plan -e dev; stderr net.yaml:…: /spec/source/path: "nowhere"`,
			Allows:  "image dev/net; deploy dev; stderr DESTROY SUCCEEDED: net",
		}, {
			Name: "a second apply keeps the block, and the other Units go on",
			Given: `image dev/net; push; apply -e dev --authored
				stderr WAIT net: kind changes from Terraform to OciImages: the old Unit is deleted first
				apply -e dev --authored; stderr RESULT UNCHANGED; var dev/other size three; push`,
			Succeeds: "apply -e dev --authored",
			Says:     "WAIT net: kind changes from Terraform to OciImages: the old Unit is deleted first",
			Then: `show desired/dev:units/other.yaml; stdout size: three; show desired/dev:.gitopsctr/transition-blocks.json
				stdout "net": "kind changes from Terraform to OciImages: the old Unit is deleted first"
				deploy dev --authored=false; stderr RESULT CLEAN: 1/1 units, 1 deleted; files desired/dev; omits ¶units/net
				omits transition-blocks
				stdout ¶.gitopsctr/incarnations/resources/unit.gitopsctr.io/v1/Terraform/net/d1-….json¶
				apply -e dev --authored; show desired/dev:units/net.yaml; stdout kind: OciImages`,
		}, {
			Name:     "the plan of a marked Unit that still has a document says that it returns",
			Given:    "delete unit net -e dev --yes; unit dev/late net; push",
			Succeeds: "plan -e dev --output json",
			Prints:   `"teardown": true`,
			Then: `stdout "remade": true; stdout "cause": "known after net is recreated"
				stdout "reason": "marked for deletion: it is torn down, then recreated from deployment/environments/dev/units/net.yaml"
				deploy dev; stderr DESTROY SUCCEEDED: net…RESULT CLEAN: 3/3 units; ran dev/net dev/net dev/late`,
		}, {
			Name: "one converge carries it out beside other work",
			Given: `image dev/net; release other v2; push; plan -e dev --output json
				stdout "reason": "kind changes from Terraform to OciImages: the old unit is torn down, then the new one is made from deployment/`,
			Succeeds: "converge -e dev --yes",
			Says:     "DESTROY SUCCEEDED: net",
			Then: `stderr APPLY SUCCEEDED: other; stderr RESULT CLEAN: 2/2 units; omits is being deleted
				show observed/dev:units/net.yaml; stdout kind: OciImages`,
		}, {
			Name:     "a marked Unit can be finalized by hand",
			Given:    "delete unit net -e dev --yes; unchanged delete unit net -e dev --uid ${uid dev/net} --torn-down-by-hand --dry-run",
			Succeeds: "delete unit net -e dev --uid ${uid dev/net} --torn-down-by-hand --verbose",
			Says:     "UPDATE gitopsctr/desired/dev advanced to … (Finalize deletion of Unit net) FINALIZE net is recorded as torn down",
			Then:     "ran none; live dev/net v1",
		}},
	}.Run(t)
}
