import { entriesOf, listenerName } from '../../../../node/node-properties.ts'

export type Settings = Map<string, string>

export const PROTOCOL_MAP = 'listener.security.protocol.map'
export const CONTROLLER_NAMES = 'controller.listener.names'
export const CONTROLLER = 'CONTROLLER'

/** Replaces the host of each listener with 0.0.0.0. */
export function onAllInterfaces(listeners: string): string {
  return listeners.replace(/:\/\/[^,]*:(?=\d+)/g, '://0.0.0.0:')
}

export const controllerNames = (settings: Settings): string[] =>
  entriesOf(settings.get(CONTROLLER_NAMES) ?? CONTROLLER).map(listenerName)

/** Returns the security protocol by name of the listeners that a node binds or connects to. */
export function listenerProtocols(settings: Settings): Map<string, string> {
  const mapped = new Map(
    entriesOf(settings.get(PROTOCOL_MAP)).map((entry) => [
      listenerName(entry),
      entry.slice(entry.indexOf(':') + 1).trim(),
    ]),
  )
  const bound = entriesOf(settings.get('listeners')).map(listenerName)
  const names = [...bound, ...entriesOf(settings.get(CONTROLLER_NAMES)).map(listenerName)]
  return new Map(names.map((name) => [name, (mapped.get(name) ?? name).toUpperCase()]))
}

/** Returns the name of the listener on which brokers connect to each other. */
export function interBrokerListener(settings: Settings): string | undefined {
  const configured =
    settings.get('inter.broker.listener.name') ?? settings.get('security.inter.broker.protocol')
  if (configured !== undefined) return listenerName(configured)
  const controllers = controllerNames(settings)
  const names = entriesOf(settings.get('advertised.listeners') ?? settings.get('listeners'))
    .map(listenerName)
    .filter((name) => !controllers.includes(name))
  return names.includes('PLAINTEXT') ? 'PLAINTEXT' : names[0]
}

/** Sets a value unless the setting already has one. */
export function setDefault(settings: Settings, name: string, value: string | undefined): void {
  if (value !== undefined && !settings.has(name)) settings.set(name, value)
}
