import { post } from '../api.ts'
import { ConfirmButton } from '../components/confirm-button.tsx'

interface DeleteButtonProps {
  readonly subject: string
  /** Undefined selects all versions. */
  readonly version?: number
  /** The numbers of all versions that the page shows, including the soft-deleted ones. */
  readonly versions: readonly number[]
  /** Hard-deletes versions that are already soft-deleted. */
  readonly permanent: boolean
  readonly onDeleted: () => void
}

export function DeleteButton({
  subject,
  version,
  versions,
  permanent,
  onDeleted,
}: DeleteButtonProps) {
  const action = version === undefined ? 'Delete subject' : 'Delete version'
  const target =
    version === undefined ? `All versions of ${subject}` : `Version ${version} of ${subject}`
  const scope = version === undefined ? { versions } : { version }
  const remove = async () => {
    await post(`api/schemas/${encodeURIComponent(subject)}/delete`, { ...scope, permanent })
    onDeleted()
  }
  return (
    <ConfirmButton
      action={permanent ? `${action} permanently` : action}
      target={JSON.stringify([subject, scope])}
      onConfirm={remove}
    >
      {permanent
        ? `${target} will be deleted permanently. Records that use a deleted schema can no longer be decoded, unless another subject has that schema.`
        : `${target} will be soft-deleted. Existing records remain readable.`}
    </ConfirmButton>
  )
}
