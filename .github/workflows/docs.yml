# Publishes the manual. Choose "GitHub Actions" under Settings > Pages, and then start this by hand.
name: Publish the manual

on: workflow_dispatch

concurrency:
  group: pages

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: pages
        uses: actions/configure-pages@v5
      - run: scripts/docs build --base "$BASE" --source-url "$SOURCE"
        env:
          BASE: ${{ steps.pages.outputs.base_path }}
          SOURCE: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}
      - uses: actions/upload-pages-artifact@v3
        with:
          path: scripts/site/dist

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4
