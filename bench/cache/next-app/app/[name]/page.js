export const generateStaticParams = () => [];

export default async function Page({ params }) {
  const { name } = await params;
  const rows = Array.from({ length: 100 }, (_, i) => `${name} ${i}`);
  return (
    <main>
      <output>{name}</output>
      {rows.map((row) => (
        <p key={row}>{row}</p>
      ))}
    </main>
  );
}
