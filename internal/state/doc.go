// Package state groups the packages that read and encode the contents of an environment's branches, and answer questions about them.
// They decide no operation and run no driver.
//
// Start at environment, whose View has all branches at one moment. The others are its parts:
//
//   - desired resolves declarations into the next tree of the desired branch.
//   - difference says how two versions of a Unit differ.
//   - observed compares desired Units with their Receipts, and so gives each Unit its status.
//   - freshness finds the Units whose inputs are outdated.
//   - origin says where each Unit comes from and what may change it. It combines holds, references and promotionrecord, which store
//     those facts, and trailers, which reads commit messages.
//   - lease locks a Unit while its driver runs, and pins keeps source commits reachable.
//   - selection decides which Units belong to a request, and finalizer when a Unit may be destroyed.
//   - unitresult turns the statuses of Units into results for a report.
package state
