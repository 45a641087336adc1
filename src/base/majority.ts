export function majorityOf(voters: number): number {
  return (voters >> 1) + 1;
}
