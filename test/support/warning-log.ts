import type { Logger } from '../../src/env/logger.ts'

/** Returns a logger that collects the messages of warnings and errors. */
export function warningLog(): { readonly logger: Logger; readonly warnings: string[] } {
  const warnings: string[] = []
  const ignore = (): void => {}
  const collect = (_fields: object, message: string): void => void warnings.push(message)
  return { logger: { debug: ignore, info: ignore, warn: collect, error: collect }, warnings }
}
