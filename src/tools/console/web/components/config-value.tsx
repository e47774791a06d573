import { explainConfig } from './format.ts'

/** Shows the exact value of a config, followed by its meaning in everyday units. */
export const ConfigValue = ({ name, value }: { name: string; value: string | null }) => (
  <>
    <code title={value ?? undefined}>{value || '–'}</code>{' '}
    <small>{explainConfig(name, value)}</small>
  </>
)
