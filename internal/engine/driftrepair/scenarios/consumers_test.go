package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestConsumersOfARepairedUnit(t *testing.T) {
	enginetest.Table{
		// A repair of network gives it the value of the file id, as a resource that is created again gets another ID.
		Rows: []enginetest.Row{{
			Name: "they need no review, unless they have an unreviewed change",
			Given: `command dev/network; write id n1; set dev/network spec.observeOutputs [id]
				set dev/network spec.commands.apply 'cp ${dir}/id ${dir}/live && printf "{\"id\": \"%s\"}" $(cat ${dir}/id) > "$GITOPSCTR_OUTPUTS"'
				set dev/network spec.commands.verify cmp ${dir}/id ${dir}/live || exit 2
				unit dev/app; var dev/app input {fromReceipt: {unit: network, pointer: /outputs/id}}
				unit dev/web; var dev/web input {fromReceipt: {unit: network, pointer: /outputs/id}}; deploy dev
				plan -e dev --out ${dir}/empty.json
				write id n2; var dev/web size unreviewed; push; ! converge -e dev --yes --repair-drift --reviewed ${dir}/empty.json
				stderr RESULT FAILED: web; live dev/app v1 input=n2; live dev/web v1 input=n1`,
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/web v1 input=n2 size=unreviewed",
		}},
	}.Run(t)
}
