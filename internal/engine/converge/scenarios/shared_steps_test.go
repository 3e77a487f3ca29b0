package scenarios

import (
	"crypto/sha1"
	"fmt"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// sharedSteps serve the tables of several files.
var sharedSteps = map[string]enginetest.Step{
	// importer gives an environment the Stack shop, with the template and the image of its source.
	"importer": enginetest.Macro(`write deployment/environments/$1/stack-templates/service.yaml {apiVersion: gitopsctr.io/v1, kind: StackTemplate}
		set deployment/environments/$1/stack-templates/service.yaml metadata.name service
		set deployment/environments/$1/stack-templates/service.yaml spec.source.fromPromotion.stack shop
		stack $1/shop; set $1/shop spec {template: service, units: [api], parameters: {state: /state/$1/shop/api}}
		set $1/shop spec.artifactImports [{unit: img, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, fromPromotion: {stack: shop}}]`),
	// every-command runs the commands that must succeed in dev without moving a branch.
	"every-command": enginetest.Macro(`unchanged plan -e dev; unchanged apply -e dev --authored
		unchanged apply -e dev -f deployment/environments/dev/units
		unchanged deploy dev --authored; unchanged deploy dev; unchanged verify -e dev; unchanged status -e dev
		unchanged get units -e dev; unchanged validate -e dev`),
	// forge-receipt makes the checked-out candidate pin a Receipt of shared:dns that has never existed.
	"forge-receipt": func(w *enginetest.World, _ string) {
		pinned := regexp.MustCompile(`(shared:dns\W+)[0-9a-f]{40}`)
		for _, file := range []string{"units/app.yaml", ".gitopsctr/external-receipts.json"} {
			w.Write(file, pinned.ReplaceAllString(w.Read(file), "${1}aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"))
		}
	},
	// blob-id STEP runs a step with the blob ID of the desired document of dev/app in place of BLOB.
	"blob-id": func(w *enginetest.World, step string) {
		text := w.At("desired/dev").Files["units/app.yaml"]
		w.Do(strings.ReplaceAll(step, "BLOB", fmt.Sprintf("%x", sha1.Sum(fmt.Appendf(nil, "blob %d\x00%s", len(text), text)))))
	},
}
