FROM scratch
COPY api /api
USER 65534
ENTRYPOINT ["/api"]
