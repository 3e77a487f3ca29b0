// Package deploy groups the steps of deployments, promotions and rollbacks, which the operations in package engine combine.
//
// A deployment takes these in order:
//
//   - validation and ownership check the documents, and which Unit manages which state.
//   - builder turns documents into a candidate.
//   - guard decides whether that candidate may be published.
//   - publish pushes a candidate, or proposes it behind a change gate.
//   - runner runs one driver on one Unit and records the result. It asks planreview whether a plan may be applied.
//
// Promotions and rollbacks also need these:
//
//   - promotion/sourceenv reads the environment that is promoted from.
//   - promotion/content chooses the files and documents that a promotion brings.
//   - promotion/picks makes the commits that have an environment's own settings without unreleased code.
//   - history says what an environment has run, and releaselookup finds the desired commit that a tag names.
//   - inputs compares the input files of Units between commits.
//
// Reports get their facts from these:
//
//   - undeclared finds the Units whose documents were removed.
//   - releasenotes names releases, and words the changes between two versions.
//
// None of them imports scaffold. The checks that need it are passed in, as a validation.Scaffolding.
package deploy
