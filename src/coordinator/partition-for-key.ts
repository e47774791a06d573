import { javaHashCode } from '../protocol/java/hash.ts'

/**
 * Returns the partition of a coordinator's topic for a key: Kafka's `Utils.abs` of the key's Java
 * hash code, modulo the partition count.
 */
export function partitionForKey(key: string, partitionCount: number): number {
  const hash = javaHashCode(key)
  return (hash === -(2 ** 31) ? 0 : Math.abs(hash)) % partitionCount
}
