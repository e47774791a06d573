name: samsa
description: Start a Kafka broker and its control API for the following steps
author: samsa
branding: { icon: box, color: orange }

inputs:
  project:
    description: Project file, such as samsa.config.yaml; its ports and its data directory are not used
    default: ''
  port:
    description: Broker port; 0 picks a free port
    default: '9092'
  control-port:
    description: Control API port on localhost; 0 picks a free port
    default: '9080'
  profile:
    description: Default settings, such as fast (short waits for consumers), ci (fast with Kafka's transient errors) or kafka (Apache Kafka's defaults). If empty, SAMSA_PROFILE or the project file selects it, and otherwise it is fast
    default: ''
  seed:
    description: Seed file with initial topics, records and offsets (YAML, JSON, JSONL or CSV)
    default: ''
  arguments:
    description: Additional arguments for `samsa start`, separated by spaces
    default: ''

outputs:
  bootstrap-servers:
    description: host:port of the broker
    value: ${{ steps.start.outputs.bootstrap-servers }}
  control-url:
    description: URL of the control API
    value: ${{ steps.start.outputs.control-url }}
  schema-registry-url:
    description: URL of the schema registry, if one runs
    value: ${{ steps.start.outputs.schema-registry-url }}

runs:
  using: composite
  steps:
    - id: install
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        node scripts/action-node.mjs "$RUNNER_TEMP/samsa-node"
        # Only this step's PATH changes. On Windows, pwd removes the drive's colon.
        PATH=$(cd "$RUNNER_TEMP/samsa-node" && pwd):$PATH
        node scripts/install-build-packages.mjs
        node scripts/build.mjs
        npm pack --silent --pack-destination "$RUNNER_TEMP"
        npm install --silent --no-audit --no-fund --prefix "$RUNNER_TEMP/samsa" "$RUNNER_TEMP"/samsa-*.tgz

    - id: start
      shell: bash
      env:
        PORT: ${{ inputs.port }}
        CONTROL_PORT: ${{ inputs.control-port }}
        PROJECT: ${{ inputs.project }}
        PROFILE: ${{ inputs.profile }}
        SEED: ${{ inputs.seed }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        PATH=$(cd "$RUNNER_TEMP/samsa-node" && pwd):$PATH
        samsa="$RUNNER_TEMP/samsa/node_modules/.bin/samsa"
        log="$RUNNER_TEMP/samsa.log"
        # The log can contain a token.
        rm -f "$log"
        (umask 077 && : > "$log")
        if [[ -z $PROFILE$PROJECT${SAMSA_PROFILE-} ]]; then PROFILE="fast"; fi
        # $ARGUMENTS is unquoted so that it splits into words.
        # shellcheck disable=SC2086
        nohup "$samsa" start --json --memory --port "$PORT" --control-port "$CONTROL_PORT" \
          ${PROJECT:+--project "$PROJECT"} ${PROFILE:+--profile "$PROFILE"} ${SEED:+--seed "$SEED"} \
          $ARGUMENTS > "$log" 2>&1 &
        echo "SAMSA_PID=$!" >> "$GITHUB_ENV"
        until ready=$(grep -a -m 1 '^{.*"bootstrapServers":' "$log"); do
          kill -0 $! 2> /dev/null || { cat "$log"; exit 1; }
          sleep 0.1
        done
        READY=$ready node - << 'END'
        const { appendFileSync } = require('node:fs')
        const result = JSON.parse(process.env.READY)
        const { GITHUB_ENV, GITHUB_OUTPUT } = process.env
        appendFileSync(GITHUB_ENV, `SAMSA_CONTROL_URL=${result.controlUrl}\n`)
        if (result.controlToken) {
          console.log(`::add-mask::${result.controlToken}`)
          appendFileSync(GITHUB_ENV, `SAMSA_CONTROL_TOKEN=${result.controlToken}\n`)
        }
        appendFileSync(GITHUB_OUTPUT, `control-url=${result.controlUrl}\n`)
        appendFileSync(GITHUB_OUTPUT, `schema-registry-url=${result.schemaRegistryUrl ?? ''}\n`)
        appendFileSync(GITHUB_OUTPUT, `bootstrap-servers=${result.bootstrapServers}\n`)
        END
