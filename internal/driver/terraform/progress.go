package terraform

import (
	"bytes"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// progress reads the output of apply and destroy in whole lines, and reports each completed resource change to the Unit.
type progress struct {
	unit driver.Unit
	// incomplete reports that the tool warned of targeting, which a wrapper or a remote workspace can add.
	incomplete bool
}

// completedLine matches a line such as "aws_instance.web: Creation complete after 2s". The text before the colon must be a resource
// address, so that the output of a provisioner is never recorded as a change.
var completedLine = lazyregexp.New(
	`^((?:[\pL\pN_.-]|\[\d+\]|\["(?:[^"\\]|\\.)*"\])+): (Creation|Modifications|Destruction) complete after `)

func (p *progress) Write(lines []byte) (int, error) {
	for line := range bytes.Lines(lines) {
		p.incomplete = p.incomplete || bytes.HasPrefix(line, []byte("Warning: Applied changes may be incomplete"))
		if m := completedLine.FindSubmatch(line); m != nil {
			action := map[string]string{"Creation": "create", "Modifications": "update", "Destruction": "destroy"}[string(m[2])]
			p.unit.Changed(driver.ResourceChange{Address: string(m[1]), Action: action})
		}
	}
	return len(lines), nil
}
