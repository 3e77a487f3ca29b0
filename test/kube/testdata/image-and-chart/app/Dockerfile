FROM docker.io/library/nginx:1.29-alpine
COPY app/index.html /usr/share/nginx/html/index.html
