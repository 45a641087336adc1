export * from 'redis';
