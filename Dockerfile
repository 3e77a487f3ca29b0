# The image of the Action and of the CLI. Every RUN works with the classic builder as well as with BuildKit, and with
# no network but the Go module proxy and Debian's packages.
#
#   docker build --build-arg VERSION=v1.2.3 -t gitopsctr .
#
# The end-to-end tests add compiled packages to the image of the stage go, with the GOFLAGS that they were compiled with.
ARG BUILD_IMAGE=go

# Dependabot updates only an image that a FROM line names. Scripts and tests find these three by their stages.
FROM golang:1.27.5-bookworm AS go
FROM debian:trixie-20261218-slim AS base
# Another minor version can replace the resources of Units that pin none, so it needs an upgrade step in the changelog.
FROM ghcr.io/opentofu/opentofu:1.13.14-minimal AS tofu

FROM ${BUILD_IMAGE} AS modules
ENV CGO_ENABLED=0
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download

# The list of imported packages rarely changes, so the layer that compiles them stays cached when our sources change.
FROM modules AS imports
COPY . .
RUN go list -buildvcs=false -deps -f '{{if and .Module (not .Module.Main)}}{{.ImportPath}}{{end}}' . >/imports \
    && sort -o /imports /imports

FROM modules AS build
COPY --from=imports /imports /imports
# The paths here are the same in every build, so a release needs no -trimpath.
RUN xargs go build </imports
COPY *.go ./
COPY examples examples
COPY internal internal
COPY schemas schemas
ARG VERSION=dev
# OWNER/NAME@VERSION in a release. The workflows and documents that the binary writes name it.
ARG RELEASE=
RUN go build -buildvcs=false \
    -ldflags "-s -w -X github.com/gitopsctr/gitopsctr/internal/cmd/cli.Version=${VERSION} -X github.com/gitopsctr/gitopsctr/internal/scaffold.release=${RELEASE}" \
    -o /gitopsctr .

# The client of OciImages, which builds with the engine of the job through the socket that the runner mounts.
FROM base AS docker-client
# hadolint ignore=DL3008
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends docker-buildx docker-cli
# Scanners read status.d for the packages that were copied into an image.
RUN mkdir -p /records/var/lib/dpkg/status.d \
    && for package in docker-buildx docker-cli; do \
        dpkg-query --status "$package" >"/records/var/lib/dpkg/status.d/$package" \
        && cp --parents "/usr/share/doc/$package/copyright" /records || exit; \
    done

# A shell with its usual programs, and git and ssh for Terraform modules from Git. EXTRA_PACKAGES adds more, e.g. "npm" for a provisioner.
# Without it nothing is installed later, so package management, Perl and the servers of git go; that halves it.
FROM base AS system
ARG EXTRA_PACKAGES=""
COPY hack/image/slim.sh /slim.sh
# hadolint ignore=DL3008,SC2086
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends ca-certificates git openssh-client ${EXTRA_PACKAGES} \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/log/dpkg.log /var/log/apt \
    && if [ -z "${EXTRA_PACKAGES}" ]; then sh /slim.sh; fi \
    && rm /slim.sh

# What GitHub asks of a container action: root, no WORKDIR (the runner sets it to the workspace), an exec-form
# ENTRYPOINT. No init process: entrypoint.sh execs the binary, which then is PID 1 and handles signals and orphans.
#
# --target slim omits the Docker client, which only OciImages needs. Sizes in MB: system 58, OpenTofu 115, gitopsctr 116, and the
# Docker client with buildx 97.
FROM scratch AS slim
COPY --from=system / /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
COPY --from=tofu /usr/local/bin/tofu /usr/local/bin/tofu
COPY --from=build /gitopsctr /usr/local/bin/gitopsctr
COPY entrypoint.sh /entrypoint.sh
ENTRYPOINT ["/entrypoint.sh"]

FROM slim AS full
COPY --from=docker-client /usr/bin/docker /usr/bin/docker
COPY --from=docker-client /usr/libexec/docker/cli-plugins/docker-buildx /usr/libexec/docker/cli-plugins/docker-buildx
COPY --from=docker-client /records /
