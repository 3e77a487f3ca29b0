// Command gitopsctr is a GitOps delivery controller that runs inside a CI job.
package main

import (
	"os"

	"github.com/gitopsctr/gitopsctr/internal/cmd/app"
)

func main() { os.Exit(app.Main()) }
