# shellcheck shell=bash
# Divides the package tests between README's command, which uses the light build, and .ci/run.

# The drivers that the light build leaves out, the libraries that only they use, and a package whose tests import them.
heavy_packages='/internal/(driver/(helm|kube|kubernetes|oci|ociimages|s3frontend|vitebundle)(/|$)|scaffold$)'

# The tables of guards. Each links the whole CLI, which takes longer than its tests.
guard_packages='/tables$'

# light_packages: prints the packages that README's command tests.
light_packages() {
    go list -e -find -tags light ./internal/... ./schemas ./test/model ./test/scripts | grep -Ev -e "$heavy_packages" -e "$guard_packages"
}

# complete_packages: prints the packages that need the complete build, and the one that differs between the builds.
complete_packages() {
    go list -e -find ./internal/... | grep -E -e "$heavy_packages" -e '/internal/cmd/app$'
}

# light_suites: prints the tables of guards and the suites that need no server and that README's command leaves out.
light_suites() {
    go list -e -find ./internal/... | grep -E "$guard_packages"
    go list -e -find ./test/... | grep -Ev '/(bench|faults|frontend|interop|kube|model|scripts|shop)$'
}
