import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { apacheKafkaHome } from './apache-kafka.ts'

/** The class to list in `metric.reporters`. */
export const TELEMETRY_RECEIVER = 'TelemetryReceiver'

/**
 * Compiles the receiver for client telemetry. Requires a JDK.
 * @param directory the output directory
 * @param source the path of the Java source file
 * @returns the `java` argument that loads the receiver
 */
export function telemetryReceiver(
  directory: string,
  source = 'test/support/apache-kafka/TelemetryReceiver.java',
): string {
  return javaAgent(directory, source)
}

/** Compiles a class that has a `premain` method, and returns the `java` argument that adds it to the class path. */
export function javaAgent(directory: string, source: string): string {
  const name = basename(source, '.java')
  const classes = join(directory, 'classes')
  const manifest = join(directory, 'manifest')
  const jar = join(directory, `${name}.jar`)
  execFileSync('javac', ['-nowarn', '-cp', join(apacheKafkaHome(), '*'), '-d', classes, source], {
    stdio: 'ignore',
  })
  writeFileSync(manifest, `Premain-Class: ${name}\n`)
  execFileSync('jar', ['cfm', jar, manifest, '-C', classes, '.'])
  return `-javaagent:${jar}`
}
