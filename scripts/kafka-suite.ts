// npm run kafka-suite: runs Apache Kafka's integration tests. See test/compat/kafka-suite/README.md.
import { missingTool, toolEnvironment } from './test/tools.ts'

try {
  const missing =
    (await missingTool(['jdk', 'maven'], false)) ?? (await missingTool(['kafka-test-jars'], true))
  if (missing !== undefined) throw new Error(`A required tool is missing: ${missing}.`)
  Object.assign(process.env, toolEnvironment)
  await import('../test/compat/kafka-suite/command.ts')
} catch (error) {
  console.error((error as Error).message)
  process.exit(2)
}
