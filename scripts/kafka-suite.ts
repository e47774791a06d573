// npm run kafka-suite: runs Apache Kafka's integration tests. See test/compat/kafka-suite/README.md.
import { compile } from './test/compile.ts'
import { missingTool, toolEnvironment } from './test/tools.ts'

try {
  const missing =
    (await missingTool({ tools: ['jdk', 'mvn'] }, false)) ??
    (await missingTool({ tools: ["Kafka's test jars"] }, true))
  if (missing !== undefined) throw new Error(`A required tool is missing: ${missing}.`)
  await compile({ withCommand: true })
  Object.assign(process.env, toolEnvironment)
  await import(new URL('../build/test/compat/kafka-suite/command.js', import.meta.url).href)
} catch (error) {
  console.error(error.message)
  process.exit(2)
}
