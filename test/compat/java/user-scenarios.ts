import type { Session } from './session.ts'

/** Manages SCRAM credentials, including invalid ones. */
export async function scramUsers(s: Session): Promise<void> {
  const user = (name: string, ...args: string[]) =>
    s.run('configs', ['--entity-type', 'users', '--entity-name', name, ...args])
  const set = (name: string, text: string) => user(name, '--alter', '--add-config', text)
  const remove = (name: string, text: string) => user(name, '--alter', '--delete-config', text)
  await set('alice', 'SCRAM-SHA-256=[iterations=8192,password=x]')
  await set('alice', 'SCRAM-SHA-512=[password=x]')
  await set('bob', 'SCRAM-SHA-512=[iterations=4096,password=x]')
  await set('bob', 'SCRAM-SHA-256=[iterations=100,password=x]')
  await set('bob', 'SCRAM-SHA-256=[iterations=99999,password=x]')
  await set('bob', 'SCRAM-SHA-1=[password=x]')
  await user('bob', '--describe')
  await remove('alice', 'SCRAM-SHA-512')
  await remove('alice', 'SCRAM-SHA-512')
  await remove('nobody', 'SCRAM-SHA-256')
  await user('nobody', '--describe')
  await user('alice', '--describe')
}

/** Manages client metrics subscriptions. */
export async function clientMetrics(s: Session): Promise<void> {
  const run = (...args: string[]) => s.run('client-metrics', args)
  const alter = (name: string, ...args: string[]) => run('--alter', '--name', name, ...args)
  await alter('a', '--metrics', 'org.apache.kafka.producer.', '--interval', '5000')
  await alter('a', '--match', 'client_id=x,client_software_name=.*java')
  await alter('b', '--interval', '5')
  await alter('b', '--match', 'foo=bar')
  await alter('b', '--match', 'client_id=[')
  await run('--describe', '--name', 'a')
  await run('--describe')
  await run('--list')
  const c = ['--entity-type', 'client-metrics', '--entity-name', 'c']
  const configs = (...args: string[]) => s.run('configs', [...c, ...args])
  await configs('--alter', '--add-config', 'interval.ms=200,metrics=[a,b]')
  await configs('--alter', '--add-config', 'foo=1')
  await configs('--describe')
  await configs('--alter', '--delete-config', 'metrics')
  await run('--describe', '--name', 'c')
  await run('--delete', '--name', 'a')
  await run('--delete', '--name', 'nope')
  await run('--list')
}
